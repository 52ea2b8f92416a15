/*
 * The page of the keys: one folder, one open key, and the locks. It polls one page of names instead of watching, so its
 * cost depends neither on the size of the store nor on the rate of writes.
 */

import {Problem, group, problemOf, replaceToken, request} from "./api.js";
import {byId, copy, html, set, svg, sync, visible, write} from "./dom.js";
import {openEditor} from "./editor.js";
import {findLocks, showLocks} from "./locks.js";
import {briefName, fullName} from "./names.js";
import {removeFolder, removeKey} from "./removal.js";
import {count, isSame, mayRead, mayWrite, query, read, readRights, rights, scan} from "./store.js";
import {lacksToken, tokens} from "./token.js";
import {brief, bytesOf, display, download, expiry} from "./values.js";
import {list, plural, size, timeOfDay} from "./words.js";

const PAGE = 50;
const PAUSE = 1000;
const TYPING_PAUSE = 150;

/* After a slow refresh the pause is so many times as long as the refresh, up to a limit. */
const BACKOFF = 4;
const MAX_PAUSE = 10_000;

/* In a folder with more keys, locks are searched only on request. */
const MAX_SEARCHED = 20_000;

/* So many characters or bytes of a value are shown before "Show all". */
const PREVIEW = 16_384;

const LOADING = "Loading …";

const ICONS = {folder: "M1.5 3.5h5L8 5h6.5v8h-13z", key: "M3.5 2h6l3 3v9h-9z"};

const filter = byId("filter");

/* The folder and the open key, as the fragment of the address has them. */
let place = {};

/* The key after which each page so far starts, for going back. */
let starts = [""];
let next = null;
let item = null;
let showsAll = false;
let searchedLocks = false;

/* Counts the refreshes, so that a late response does not replace a newer one. */
let round = 0;
let timer = 0;

const linkTo = (folder, key) => `#${query({folder, key})}`;
const parentOf = key => key.slice(0, key.lastIndexOf("/") + 1);
const say = sentence => write(byId("done"), sentence);

function navigate() {
  const parameters = new URLSearchParams(location.hash.slice(1));
  const old = place;
  place = {folder: parameters.get("folder") ?? "", key: parameters.get("key") ?? ""};
  if (place.folder !== old.folder) {
    filter.value = "";
    starts = [""];
    searchedLocks = false;
    showPath();
    showItems([], null, LOADING);
    showLocks([], "");
    write(byId("count"), "");
  }
  if (place.key !== old.key) {
    showsAll = false;
    showKey(null, LOADING);
  }
  showRights();
  if (old.folder !== undefined && (place.key || place.folder !== old.folder)) {
    byId(place.key ? "key-name" : "path").focus();
  }
  refresh();
}

/* Shows a place, and says what has led there. */
function finish(sentence, folder, key) {
  history.pushState(null, "", linkTo(folder, key));
  navigate();
  byId(key ? "key-name" : "path").focus();
  say(sentence);
}

const poll = () => document.hidden || lacksToken() || refresh();

async function refresh() {
  clearTimeout(timer);
  const own = ++round;
  let began = performance.now();
  const isCurrent = () => own === round;
  let trouble = "";
  try {
    // This may wait for the user to type a token, which says nothing about the node's speed.
    await readRights();
    showRights();
    began = performance.now();
    await load(isCurrent, {}).catch(async failure => {
      if (failure.status !== 503) {
        throw failure;
      }
      await load(isCurrent, {consistency: "stale"});
      trouble = `These are the keys as this node has them; they may be out of date: ${failure.message}`;
    });
  } catch (failure) {
    if (failure.groups && isCurrent()) {
      replaceToken(failure);
    }
    trouble = lacksToken() ? "" : failure instanceof Problem ? `The keys cannot be read: ${failure.message}`
      : "This node does not answer. Trying again …";
  }
  if (isCurrent()) {
    write(byId("trouble"), brief(trouble, 500));
    byId("trouble").hidden = !trouble;
    ["keys-note", "key-note"].map(byId).filter(note => note.textContent === LOADING).forEach(note => write(note, ""));
    document.body.classList.toggle("stale", trouble !== "" || lacksToken());
    const pause = Math.min(MAX_PAUSE, Math.max(PAUSE, BACKOFF * (performance.now() - began)));
    timer = setTimeout(poll, pause);
  }
}

async function load(isCurrent, options) {
  const {folder, key} = place;
  const prefix = folder + filter.value;
  const [page, keys, found] = await Promise.all([
    mayRead(prefix) ? scan({prefix, after: starts.at(-1), limit: PAGE, children: true, keys: true, ...options}) : null,
    mayRead(prefix) ? count(prefix, options) : null,
    key && mayRead(key) ? read(key, item, options) : null]);
  if (!isCurrent()) {
    return;
  }
  write(byId("count"), page ? `${plural(keys, "key")}.` : "");
  showKey(found, mayRead(key) ? "This key does not exist. It may have been deleted, or have expired." : "Your token cannot read this key.");
  if (page) {
    const none = starts.length > 1 ? "There are no further keys." : prefix ? "No key begins so." : "The store is empty.";
    showItems(page.items, page.next, page.items.length === 0 ? none : "");
  } else {
    const allowed = [...new Set(rights.read)].filter(start => start.startsWith(prefix)).sort();
    showItems(allowed.map(start => ({key: start, folder: true})), null,
      allowed.length > 0 ? "Your token can read only keys that begin so." : "Your token cannot read these keys.");
  }
  byId("locks").hidden = !page;
  byId("find-locks").hidden = keys <= MAX_SEARCHED;
  if (page && keys <= MAX_SEARCHED) {
    await loadLocks(isCurrent, options, "");
  } else if (!searchedLocks) {
    showLocks([], "Among so many keys, locks are searched only on request. In a smaller folder they are shown live.");
  }
}

async function loadLocks(isCurrent, options, remark) {
  const {locks, total, isPartial} = await findLocks(place.folder + filter.value, options);
  if (isCurrent()) {
    const extent = isPartial || total > locks.length ? "There may be more; open a folder to see them."
      : locks.length === 0 ? "No lock is held here." : "";
    showLocks(locks, `${extent} ${remark}`.trim());
  }
}

function showPath() {
  let folder = "";
  const parts = (place.folder.match(/[^/]*\/|[^/]+/g) ?? [])
    .map(part => html("a", {href: linkTo(folder += part)}, html("bdi", {}, briefName(part))));
  byId("path").replaceChildren(html("a", {href: "#"}, "Keys"), ...parts);
  document.title = [briefName(place.folder), "Keys", group, "Raft Lite"].filter(Boolean).join(" · ");
}

function showRights() {
  const {folder} = place;
  const writable = rights.write.includes("") ? "write all keys" : rights.write.length === 0 ? "only read"
    : `write keys that begin with ${list(rights.write.map(briefName))}`;
  write(byId("rights"), rights.name && `The token “${visible(rights.name)}” can ${writable}.`);
  byId("create").hidden = !mayWrite(folder) && !rights.write.some(prefix => prefix.startsWith(folder));
  // These two concern the whole folder, which a filtered list does not show.
  byId("export").hidden = !mayRead(folder) || filter.value !== "";
  byId("delete-folder").hidden = !folder || !mayWrite(folder) || filter.value !== "";
}

function showItems(items, following, note) {
  next = following;
  // The link and the name of a row depend on the folder.
  sync(byId("key-rows"), items, ({key, folder}) => JSON.stringify([place.folder, key, folder]), createRow, (row, entry) => {
    set(row.querySelector("a"), "aria-current", !entry.folder && entry.key === place.key && "true");
    write(row.children[1], expiry(entry));
    write(row.children[2], entry.version ?? "");
  });
  write(byId("keys-note"), note);
  byId("key-table").hidden = items.length === 0;
  byId("paging").hidden = starts.length === 1 && !next;
  write(byId("page-number"), `Page ${starts.length}`);
  // A disabled button would lose the focus.
  set(byId("back"), "aria-disabled", starts.length === 1 && "true");
  set(byId("next"), "aria-disabled", !next && "true");
}

function createRow({key, folder: isFolder}) {
  const kind = isFolder ? "folder" : "key";
  const link = html("a", {class: kind, href: isFolder ? linkTo(key) : linkTo(place.folder, key)},
    svg("svg", {viewBox: "0 0 16 16", "aria-hidden": "true"}, svg("path", {d: ICONS[kind]})),
    html("bdi", {}, briefName(key.slice(parentOf(place.folder).length) || key)));
  return html("tr", {}, html("th", {scope: "row"}, link), html("td"), html("td", {class: "number"}));
}

function showKey(found, noteIfMissing) {
  const isShown = isSame(found, item);
  item = found;
  byId("key").hidden = !place.key;
  byId("key-found").hidden = !item;
  write(byId("key-name"), fullName(place.key));
  write(byId("key-note"), item ? "" : noteIfMissing);
  if (!item) {
    return;
  }
  write(byId("key-version"), item.version);
  write(byId("key-expiry"), expiry(item) || "never");
  byId("edit").hidden = byId("delete").hidden = !mayWrite(item.key);
  if (!isShown) {
    showValue();
  }
}

function showValue() {
  const {text, isCut} = display(item, showsAll ? Infinity : PREVIEW);
  const isText = item.value !== undefined;
  write(byId("value"), text);
  write(byId("key-size"), `${size(bytesOf(item).length)}, ${isText ? "text" : "binary"}`);
  byId("whole").hidden = !isCut;
  byId("copy").hidden = !isText;
}

async function exportFolder() {
  const {folder} = place;
  say("Exporting …");
  const response = await request(`/api/v1/export?${query({prefix: folder})}`);
  if (!response.ok) {
    throw await problemOf(response);
  }
  const lines = await response.blob();
  download(lines, folder, ".jsonl");
  say(`Exported ${size(lines.size)}.`);
}

function onClick(id, action) {
  byId(id).addEventListener("click", async ({currentTarget: button}) => {
    try {
      if (!button.hasAttribute("aria-disabled")) {
        say("");
        await action(button);
      }
    } catch (failure) {
      say(`That has failed: ${brief(failure.message, 500)}`);
    }
  });
}

function turn(pages) {
  starts = pages;
  set(byId("next"), "aria-disabled", "true");
  set(byId("back"), "aria-disabled", starts.length === 1 && "true");
  refresh();
}

function onSaved(key) {
  const isListed = key === place.key || !mayRead(parentOf(key));
  finish(`Saved ${briefName(key)}.`, isListed ? place.folder : parentOf(key), key);
}

onClick("back", () => turn(starts.slice(0, -1)));
onClick("next", () => turn([...starts, next]));
onClick("create", () => {
  const folder = mayWrite(place.folder) ? place.folder : rights.write.find(prefix => prefix.startsWith(place.folder));
  openEditor({folder}, onSaved);
});
onClick("edit", () => openEditor({item}, onSaved));
onClick("delete", () => removeKey(item, sentence => finish(sentence, place.folder)));
onClick("delete-folder", () => removeFolder(place.folder, sentence => finish(sentence, parentOf(place.folder.slice(0, -1)))));
onClick("export", exportFolder);
onClick("download", () => download(bytesOf(item), item.key));
onClick("copy", button => copy(item.value, button));
onClick("whole", () => {
  showsAll = true;
  showValue();
  byId("value").focus();
});
onClick("find-locks", () => {
  searchedLocks = true;
  return loadLocks(() => searchedLocks, {}, `As of ${timeOfDay(Date.now())}.`);
});
tokens.addEventListener("change", () => {
  Object.assign(rights, {name: "", read: [], write: []});
  place = {};
  say("");
  navigate();
});
filter.addEventListener("input", () => {
  starts = [""];
  searchedLocks = false;
  round++;
  showRights();
  clearTimeout(timer);
  timer = setTimeout(refresh, TYPING_PAUSE);
});
addEventListener("hashchange", () => {
  say("");
  navigate();
});
document.addEventListener("visibilitychange", poll);
write(byId("address"), location.host);
write(byId("group"), group ?? "");
byId("trail").hidden = !group;
navigate();
