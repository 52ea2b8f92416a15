/* The dialog that deletes a key or a folder. */

import {byId, set, visible, write} from "./dom.js";
import {change, count, deletePrefix, explain, hasRisen, isConflict} from "./store.js";
import {brief} from "./values.js";
import {plural} from "./words.js";

const [dialog, yes, result, rise] = ["removal", "removal-yes", "removal-result", "removal-rise"].map(byId);

/* Deletes a key if it still has the version of this item. Calls `onDone` with a sentence. */
export function removeKey(item, onDone) {
  const lease = item.leased ? " It belongs to a lease. If it holds a lock, the next waiter gets the lock." : "";
  ask({title: `Delete ${brief(item.key)}?`, effect: `This deletes version ${item.version}, and cannot be undone.${lease}`},
    async () => {
      await change(item.key, item, {delete: item.key});
      return `Deleted ${brief(item.key)}.`;
    }, onDone);
}

export async function removeFolder(folder, onDone) {
  const [keys, isRisen] = await Promise.all([count(folder), hasRisen()]);
  const effect = `This deletes every key that begins so, now ${plural(keys, "key")}, and cannot be undone.`;
  ask({title: `Delete ${brief(folder)}?`, effect, rises: !isRisen},
    async () => `Deleted ${plural(await deletePrefix(folder), "key")} in ${brief(folder)}.`, onDone);
}

function ask({title, effect, rises = false}, remove, onDone) {
  write(byId("removal-title"), title);
  write(byId("removal-effect"), effect);
  write(result, "");
  byId("removal-rise-row").hidden = !rises;
  rise.checked = false;
  yes.onclick = async () => {
    if (rises && !rise.checked) {
      write(result, "Nothing is deleted yet. Tick the box to go on.");
      rise.focus();
    } else if (!yes.hasAttribute("aria-disabled")) {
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
