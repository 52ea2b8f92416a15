/* The dialog that deletes a key or a folder. */

import {byId, html, set, visible, write} from "./dom.js";
import {findLocks} from "./locks.js";
import {briefName} from "./names.js";
import {change, count, deletePrefix, explain, isConflict} from "./store.js";
import {brief} from "./values.js";
import {number, plural} from "./words.js";

/* The question is asked once, so it searches further for locks than the live list does. */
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

export async function removeFolder(folder, onDone) {
  const [keys, found] = await Promise.all([count(folder), findLocks(folder, {}, LOCK_PAGES)]);
  const effect = `This deletes every key that begins so, now ${plural(keys, "key")}, and cannot be undone.`;
  ask({title: `Delete ${briefName(folder)}?`, effect, warning: warningOf(found)},
    async () => `Deleted ${plural(await deletePrefix(folder), "key")} in ${briefName(folder)}.`, onDone);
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

function ask({title, effect, warning = []}, remove, onDone) {
  byId("removal-locks").replaceChildren(...warning);
  byId("removal-locks").hidden = warning.length === 0;
  write(byId("removal-title"), title);
  write(byId("removal-effect"), effect);
  write(result, "");
  yes.onclick = async () => {
    if (!yes.hasAttribute("aria-disabled")) {
      set(yes, "aria-disabled", "true");
      try {
        const sentence = await remove();
        dialog.close();
        onDone(sentence);
      } catch (failure) {
        write(result, isConflict(failure)
          ? "Conflict: nothing was deleted. The key was changed meanwhile; cancel to see it." : visible(explain(failure)));
      }
      set(yes, "aria-disabled", null);
    }
  };
  dialog.showModal();
}

byId("removal-no").addEventListener("click", () => dialog.close());
