/* The dialog that creates or edits a key. It writes only over the version that the user has seen. */

import {byId, set, visible, write} from "./dom.js";
import {change, explain, hasRisen, isConflict, isWord, read} from "./store.js";
import {brief, contentOf, decode, display, encode, formatFor, lineEndOf} from "./values.js";
import {span} from "./words.js";

/* The node has a lower limit, and names it. This one keeps a wrong file from freezing the page. */
const MAX_FILE_BYTES = 8 << 20;
const PREVIEW = 4096;

const [dialog, name, text, ttl, save] = ["editor", "name", "text", "ttl", "save"].map(byId);

/* The open edit: `start` precedes the typed name, and `base` is the item that it replaces, or null. */
let draft = null;

/* Edits an item, or without one creates a key in a folder. Calls `onSaved` with the key. */
export function openEditor({item = null, folder = ""}, onSaved) {
  // A text field would drop the line breaks in the name of a folder.
  const start = item?.key ?? (visible(folder) === folder ? "" : folder);
  draft = {start, onSaved};
  byId("editor-form").reset();
  name.value = item || start ? "" : folder;
  write(byId("editor-title"), item ? `Edit ${brief(item.key)}` : "New key");
  write(byId("name-start"), start && `in ${brief(start)}`);
  write(save, "Save");
  byId("naming").hidden = item !== null;
  byId("rise-row").hidden = byId("theirs").hidden = true;
  report("");
  fill(item ?? {value: ""});
  rebase(item);
  dialog.showModal();
  (item ? text : name).focus();
}

const report = message => write(byId("editor-result"), message);

const content = () => decode(text.value, draft.format, draft.lineEnd);

function fill(value, format = formatFor(value)) {
  text.value = encode(value, format);
  Object.assign(draft, {format, lineEnd: lineEndOf(value.value)});
  byId("format").value = format;
  write(byId("format-note"), {
    text: draft.lineEnd === "\n" ? "" : "Lines end with CR LF, and are saved so.",
    json: "In quotes, with escapes such as \\r and \\u200b for what cannot be seen.",
    base64: "Any bytes."
  }[format]);
}

const hasTtl = item => item?.ttlMillis !== undefined && !item.leased;

function rebase(item) {
  draft.base = item;
  byId("forever-row").hidden = !hasTtl(item);
  byId("detach-row").hidden = !item?.leased;
  byId("forever").checked = byId("detach").checked = ttl.disabled = false;
  write(byId("ttl-note"), hasTtl(item)
    ? `Leave it empty to keep the time that is left, about ${span(item.ttlMillis)}.` : "Leave it empty for a key that stays.");
}

/* Returns the TTL to write. A write replaces the TTL, so keeping it means sending what is left now. */
async function ttlToWrite({base}) {
  if (byId("forever").checked) {
    return undefined;
  }
  if (ttl.value.trim() || !hasTtl(base)) {
    return ttl.value.trim() || undefined;
  }
  const now = await read(base.key, base);
  // The node takes 1s at least, and nine digits at most.
  const left = Math.max(1000, now?.ttlMillis ?? base.ttlMillis);
  return left < 1e9 ? `${left}ms` : `${Math.floor(left / 1000)}s`;
}

/* Shows a checkbox, and returns whether the user has ticked it. */
function isConfirmed(id) {
  byId(`${id}-row`).hidden = false;
  if (!byId(id).checked) {
    report("Nothing is saved yet. Tick the box to go on.");
    byId(id).focus();
  }
  return byId(id).checked;
}

async function submit(edit) {
  const key = edit.start + name.value;
  const value = content();
  const rises = (!isWord(key) || value.base64 !== undefined) && !await hasRisen();
  const step = {set: key, ...value, ttl: await ttlToWrite(edit)};
  if (draft !== edit || !dialog.open || (edit.base?.leased && !isConfirmed("detach")) || (rises && !isConfirmed("rise"))) {
    return;
  }
  try {
    await change(key, edit.base, step);
  } catch (failure) {
    if (!isConflict(failure)) {
      throw failure;
    }
    showConflict(edit, await read(key));
    return;
  }
  if (draft === edit) {
    dialog.close();
  }
  edit.onSaved(key);
}

function showConflict(edit, theirs) {
  if (draft !== edit) {
    return;
  }
  const what = !theirs ? "The key was deleted meanwhile, or has expired. Saving creates it again, with only the TTL above."
    : edit.base ? `The key was changed meanwhile. Version ${theirs.version} has this value:`
      : `The key exists already. Version ${theirs.version} has this value:`;
  report(`Conflict: nothing was saved. ${what}`);
  byId("theirs").hidden = !theirs;
  write(byId("theirs"), theirs ? display(theirs, PREVIEW).text : "");
  write(save, theirs ? `Overwrite version ${theirs.version}` : "Create again");
  rebase(theirs);
  // A second press of Enter must not overwrite what the user has not read yet.
  (theirs ? byId("theirs") : text).focus();
}

byId("editor-form").addEventListener("submit", async event => {
  event.preventDefault();
  if (save.hasAttribute("aria-disabled")) {
    return;
  }
  set(save, "aria-disabled", "true");
  report("");
  await submit(draft).catch(failure => report(visible(explain(failure))));
  set(save, "aria-disabled", null);
});

// After a conflict, another name is another new key.
name.addEventListener("input", () => {
  rebase(null);
  report("");
  write(save, "Save");
  byId("theirs").hidden = true;
});

byId("format").addEventListener("change", ({target}) => {
  try {
    fill(text.value ? content() : {value: ""}, target.value);
    report("");
  } catch (failure) {
    target.value = draft.format;
    report(failure.message);
  }
});

byId("file").addEventListener("change", async ({target}) => {
  const [file] = target.files;
  if (file?.size > MAX_FILE_BYTES) {
    report("This file is too large for a value.");
  } else if (file) {
    fill(contentOf(new Uint8Array(await file.arrayBuffer())));
    report("");
  }
  target.value = "";
});

byId("choose").addEventListener("click", () => byId("file").click());
byId("forever").addEventListener("change", ({target}) => { ttl.disabled = target.checked; });
byId("editor-no").addEventListener("click", () => dialog.close());
