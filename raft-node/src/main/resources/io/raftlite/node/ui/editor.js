/* The dialog that creates or edits a key. It writes only over the version that the user has seen, and asks before it drops a draft. */

import {explain, group} from "./api.js";
import {byId, set, visible, write} from "./dom.js";
import {briefName, fullName} from "./names.js";
import {change, isConflict, isReplaced, read} from "./store.js";
import {contentOf, decode, display, encode, formatFor, lineEndOf} from "./values.js";
import {span} from "./words.js";

/* The node has a lower limit, and names it. This one keeps a wrong file from freezing the page. */
const MAX_FILE_BYTES = 8 << 20;

/* A value that is one long line is wrapped. Other values keep their lines, because their indentation has a meaning. */
const ONE_LONG_LINE = /^.{120,}\n?$/;

const [dialog, name, text, ttl, save, question] = ["editor", "name", "text", "ttl", "save", "discard"].map(byId);

/*
 * The open edit, or null: `start` precedes the typed name, and `base` is the item that it replaces, or null. `original` and
 * `originalName` are the value and the name with which the editor opened. `conflict` says what another one has changed.
 */
let draft = null;

/* Edits an item, or without one creates a key in a folder. Calls `onSaved` with the key. */
export function openEditor({item = null, folder = ""}, onSaved) {
  // A text field would drop the line breaks in the name of a folder.
  const start = item?.key ?? (visible(folder) === folder ? "" : folder);
  byId("editor-form").reset();
  name.value = item || start ? "" : folder;
  draft = {start, onSaved, original: item ?? {value: ""}, originalName: name.value};
  write(byId("editor-title"), item ? `Edit ${briefName(item.key)}` : "New key");
  write(byId("name-start"), start && `in ${briefName(start)}`);
  byId("naming").hidden = item !== null;
  report("");
  showName();
  setSaving(false);
  rebase(item);
  dialog.showModal();
  // A text area scrolls only while it is shown.
  fill(draft.original);
  (item ? text : name).focus();
}

const report = message => write(byId("editor-result"), message);

const content = () => decode(text.value, draft.format, draft.lineEnd);

function showName() {
  write(byId("name-note"), fullName(name.value) === name.value ? "" : `With what cannot be seen: ${briefName(name.value)}`);
}

/* Locks the fields during a write, because a later change would be lost when the editor closes. */
function setSaving(isSaving) {
  set(save, "aria-disabled", isSaving && "true");
  name.readOnly = text.readOnly = ttl.readOnly = byId("choose").disabled = byId("forever").disabled = isSaving;
}

function isValueChanged() {
  try {
    const {value, base64} = content();
    return value !== draft.original.value || base64 !== draft.original.base64;
  } catch {
    // The original was well-formed.
    return true;
  }
}

const isChanged = () => draft !== null
  && (name.value !== draft.originalName || ttl.value !== "" || byId("forever").checked || isValueChanged());

function askToDiscard(effect, discard) {
  write(byId("discard-effect"), effect);
  byId("discard-yes").onclick = () => {
    question.close();
    discard();
  };
  // Reopening puts the question above an editor that was reopened.
  question.close();
  question.showModal();
}

function cancel() {
  if (isChanged()) {
    askToDiscard(text.readOnly ? "They are being saved, which may still succeed or fail." : "They are not saved.", close);
  } else {
    close();
  }
}

function close() {
  draft = null;
  question.close();
  dialog.close();
}

function fill(value, format = formatFor(value)) {
  show(encode(value, format), format, lineEndOf(value.value));
}

function show(typed, format, lineEnd) {
  text.value = typed;
  text.wrap = format !== "text" || ONE_LONG_LINE.test(text.value) ? "soft" : "off";
  text.setSelectionRange(0, 0);
  text.scrollTo(0, 0);
  Object.assign(draft, {format, lineEnd});
  byId("format").value = format;
  write(byId("format-note"), {
    text: draft.lineEnd === "\n" ? "" : "Lines end with CR LF, and are saved so.",
    json: "In quotes, with escapes such as \\r and \\u200b for what cannot be seen.",
    base64: "Any bytes."
  }[format]);
}

const hasTtl = item => item?.ttlMillis !== undefined && !item.leased;

/* Sets the item that a write replaces. After a conflict, the user must agree to that. */
function rebase(item, conflict = "") {
  Object.assign(draft, {base: item, conflict});
  byId("theirs").hidden = !conflict || !item;
  write(byId("theirs"), conflict && item ? display(item, Infinity).text : "");
  write(byId("overwrite-text"), item ? `Overwrite this value, version ${item.version}, with mine.` : "Create the key again.");
  byId("overwrite-row").hidden = !conflict;
  byId("forever-row").hidden = !hasTtl(item) && !byId("forever").checked;
  byId("detach-row").hidden = !item?.leased;
  byId("overwrite").checked = byId("detach").checked = false;
  ttl.disabled = byId("forever").checked;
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
    report(`${draft.conflict || "Nothing is saved yet."} Tick the box to go on.`);
    byId(id).focus();
  }
  return byId(id).checked;
}

async function submit(edit) {
  const key = edit.start + name.value;
  const value = content();
  const step = {set: key, ...value, ttl: await ttlToWrite(edit)};
  if (draft !== edit || (edit.conflict && !isConfirmed("overwrite")) || (edit.base?.leased && !isConfirmed("detach"))) {
    return;
  }
  try {
    report("Saving …");
    await change(key, edit.base, step);
  } catch (failure) {
    if (!isConflict(failure)) {
      throw failure;
    }
    showConflict(edit, await read(key), isReplaced(failure));
    return;
  }
  if (draft === edit) {
    close();
  }
  edit.onSaved(key);
}

function showConflict(edit, theirs, isOtherStore) {
  if (draft !== edit) {
    return;
  }
  const what = isOtherStore ? `The ${group ? "group" : "cluster"} was replaced by a new one meanwhile${theirs ? "" : ", which lacks this key"}.`
    : !theirs ? "The key was deleted meanwhile, or has expired." : edit.base ? "The key was changed meanwhile." : "The key exists already.";
  rebase(theirs, `Conflict: nothing was saved. ${what}${theirs ? " Its value is below." : ""}`);
  report(edit.conflict);
  (theirs ? byId("theirs") : text).focus();
}

byId("editor-form").addEventListener("submit", async event => {
  event.preventDefault();
  if (save.hasAttribute("aria-disabled")) {
    return;
  }
  const edit = draft;
  setSaving(true);
  report("");
  await submit(edit).catch(failure => draft === edit && report(visible(explain(failure))));
  if (draft === edit) {
    setSaving(false);
  }
});

// After a conflict, another name is another new key.
name.addEventListener("input", () => {
  showName();
  rebase(null);
  report("");
});

byId("format").addEventListener("change", ({target}) => {
  let value;
  try {
    value = text.value ? content() : {value: ""};
  } catch {
    // The user has probably typed it for the format that is chosen now.
    show(text.value, target.value, draft.lineEnd);
    report("The value did not fit the previous format, so it stays as it was typed.");
    return;
  }
  try {
    fill(value, target.value);
    report("");
  } catch (failure) {
    target.value = draft.format;
    report(failure.message);
  }
});

async function load(file, edit) {
  const value = contentOf(new Uint8Array(await file.arrayBuffer()));
  if (draft !== edit) {
    return;
  }
  report("");
  if (text.value && isValueChanged()) {
    askToDiscard(`The file ${visible(file.name)} replaces the value in the editor.`, () => fill(value));
  } else {
    fill(value);
  }
}

byId("file").addEventListener("change", async ({target}) => {
  const [file] = target.files;
  if (file?.size > MAX_FILE_BYTES) {
    report("This file is too large for a value.");
  } else if (file) {
    await load(file, draft);
  }
  target.value = "";
});

byId("choose").addEventListener("click", () => byId("file").click());
byId("forever").addEventListener("change", ({target}) => { ttl.disabled = target.checked; });
byId("editor-no").addEventListener("click", cancel);
byId("discard-no").addEventListener("click", () => question.close());

// A browser lets a page refuse only the first Escape, or Back on a phone. After the second one, the editor opens again.
dialog.addEventListener("cancel", event => {
  if (event.target === dialog && event.cancelable) {
    event.preventDefault();
    cancel();
  }
});
dialog.addEventListener("close", () => {
  if (draft && !dialog.open) {
    dialog.showModal();
    cancel();
  }
});
addEventListener("beforeunload", event => {
  if (isChanged()) {
    event.preventDefault();
  }
});
