/* The dialog that deletes a key or a folder. */

import {explain} from "./api.js";
import {byId, html, set, visible, write} from "./dom.js";
import {findLocks} from "./locks.js";
import {briefName} from "./names.js";
import {change, deletePrefix, hasChanged, isConflict, isReplaced, scan} from "./store.js";
import {brief} from "./values.js";
import {number, plural} from "./words.js";

/* The question is rare, so it searches further for locks than the live list does. */
const LOCK_PAGES = 20;

const [dialog, yes, result] = ["removal", "removal-yes", "removal-result"].map(byId);

/* Deletes a key if it still has the version of this item. Calls `onDone` with a sentence. */
export function removeKey(item, onDone) {
  const lease = item.leased ? " It belongs to a lease. If it holds a lock, the next waiter gets the lock." : "";
  ask({title: `Delete ${briefName(item.key)}?`, effect: `This deletes version ${item.version}, and cannot be undone.${lease}`},
    async () => {
      await change(item.key, item, {delete: item.key});
      return `Deleted ${briefName(item.key)}.`;
    }, onDone);
}

/*
 * Asks again if the folder has changed by the time of the answer. It does so once, because a busy folder could
 * otherwise never be deleted.
 */
export async function removeFolder(folder, onDone, isAskedAgain = false) {
  const [listing, found] = await Promise.all([scan({prefix: folder, count: true}), findLocks(folder, {}, LOCK_PAGES)]);
  if (isAskedAgain && !dialog.open) {
    return;
  }
  const effect = `This deletes every key that begins so, now ${plural(listing.count, "key")}, and cannot be undone.`
    + (isAskedAgain ? " The folder is in use, and keys that come until you confirm are deleted too." : "");
  ask({title: `Delete ${briefName(folder)}?`, effect, warning: warningOf(found)}, async () => {
    if (isAskedAgain || !await hasChanged(folder, listing)) {
      return dialog.open && `Deleted ${plural(await deletePrefix(folder, listing), "key")} in ${briefName(folder)}.`;
    }
    await removeFolder(folder, onDone, true);
    write(result, `Nothing was deleted: the folder had ${plural(listing.count, "key")}, and has changed. Please confirm again.`);
    return false;
  }, onDone);
}

/* Returns the elements that name the locks of a folder; none if it certainly has no lock. */
function warningOf({locks, total, isPartial}) {
  const rows = locks.map(({folder, entries, holding}) => {
    const holders = entries.slice(0, holding).map(entry => brief(entry.text, 60)).filter(Boolean).join(", ");
    return html("li", {}, html("bdi", {class: "code"}, briefName(folder.slice(0, -1))), holders && html("small", {}, ` held by ${holders}`));
  });
  return [
    total > 0 && html("p", {}, `It also deletes ${plural(total, "lock")}. Another client can take a deleted lock while its holder still works.`),
    total > 0 && html("ul", {tabindex: 0, "aria-label": "Locks"}, ...rows),
    total > locks.length && html("p", {}, `And ${number(total - locks.length)} more.`),
    isPartial && html("p", {}, "There are too many leased keys to search them all. Locks among the rest are deleted too.")
  ].filter(Boolean);
}

/* `remove` resolves with a sentence, or with false if it has deleted nothing. */
function ask({title, effect, warning = []}, remove, onDone) {
  byId("removal-locks").replaceChildren(...warning);
  byId("removal-locks").hidden = warning.length === 0;
  write(byId("removal-title"), title);
  write(byId("removal-effect"), effect);
  write(result, "");
  yes.onclick = async event => {
    // The second click of a double click would answer a question that nobody has read.
    if (!yes.hasAttribute("aria-disabled") && event.detail < 2) {
      set(yes, "aria-disabled", "true");
      write(result, "Deleting …");
      try {
        const sentence = await remove();
        if (sentence) {
          dialog.close();
          onDone(sentence);
        }
      } catch (failure) {
        const what = isReplaced(failure) ? "The store was replaced by a new one" : "The key was changed";
        write(result, isConflict(failure) ? `Conflict: nothing was deleted. ${what} meanwhile; cancel to see it.` : visible(explain(failure)));
      }
      set(yes, "aria-disabled", null);
    }
  };
  dialog.showModal();
  byId("removal-no").focus();
}

byId("removal-no").addEventListener("click", () => dialog.close());
