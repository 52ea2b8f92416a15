/*
 * Finds and shows the locks below a folder. A lock is a queue of leased keys, NAME/TOKEN, whose first one holds it. The
 * holders of a semaphore or of a read lock leave the queue for NAME/held-by/TOKEN, and the whole queue waits for them.
 */

import {byId, html, sync, write} from "./dom.js";
import {briefName} from "./names.js";
import {query, scan} from "./store.js";
import {brief} from "./values.js";
import {number} from "./words.js";

const ENTRY = /^(.+?\/)(held-by\/)?(\d{20})$/s;
const DIGITS = 20;

/* Ends the text of an entry that waits for a permit. */
const SHARED = " (shared)";

const MAX_KEYS = 1000;
const MAX_LOCKS = 20;

/* So many holders of a lock are shown, and as many entries of its queue. */
const MAX_ENTRIES = 5;

/* The texts of the entries that were shown last, by version and key, so that each is transferred once. */
let texts = new Map();

const idOf = item => `${item.life} ${item.version} ${item.key}`;

/*
 * Searches so many pages of leased keys. The node walks through all keys with the prefix, so the caller decides when that is
 * cheap enough.
 */
export async function findLocks(prefix, options, pages = 1) {
  const items = [];
  let next = null;
  do {
    const page = await scan({prefix, after: next, leased: true, keys: true, limit: MAX_KEYS, ...options});
    items.push(...page.items);
    next = page.next;
  } while (next && --pages > 0);
  const all = new Map();
  for (const item of items) {
    const [, folder, hasPermit, token] = item.key.match(ENTRY) ?? [];
    if (folder) {
      all.set(folder, all.get(folder) ?? {folder, permits: [], queue: []});
      all.get(folder)[hasPermit ? "permits" : "queue"].push({...item, token: Number(token)});
    }
  }
  const locks = await Promise.all([...all.values()].slice(0, MAX_LOCKS).map(lock => describe(lock, options)));
  texts = new Map(locks.flatMap(lock => lock.entries).map(entry => [idOf(entry), entry.text]));
  return {locks, total: all.size, isPartial: Boolean(next)};
}

async function describe({folder, permits, queue}, options) {
  const [holders, waiters] = await Promise.all([permits, queue].map(part => withTexts(part.slice(0, MAX_ENTRIES), options)));
  const entries = [...holders, ...waiters];
  const holding = holders.length || (waiters[0].text.endsWith(SHARED) ? 0 : 1);
  return {folder, entries, holding, more: permits.length + queue.length - entries.length};
}

async function withTexts(entries, options) {
  let known = texts;
  if (!entries.every(entry => known.has(idOf(entry)))) {
    const prefix = entries[0].key.slice(0, -DIGITS);
    const after = prefix + "0".repeat(DIGITS);
    const {items} = await scan({prefix, after, leased: true, binary: true, limit: MAX_ENTRIES, ...options});
    known = new Map(items.map(item => [idOf(item), item.value ?? "(binary)"]));
  }
  return entries.map(entry => ({...entry, text: known.get(idOf(entry)) ?? ""}));
}

export function showLocks(locks, note) {
  write(byId("locks-note"), note);
  sync(byId("lock-list"), locks, lock => lock.folder,
    ({folder}) => html("li", {},
      html("a", {href: `#${query({folder})}`}, html("bdi", {}, briefName(folder.slice(0, -1)))), html("ol"), html("small")),
    (element, {entries, holding, more}) => {
      write(element.lastChild, more > 0 ? `and ${number(more)} more` : "");
      sync(element.children[1], entries, entry => entry.key,
        ({token}) => html("li", {}, html("span"), html("bdi"), html("small", {}, `token ${token}`)),
        (row, entry) => {
          row.className = entries.indexOf(entry) < holding ? "holds" : "waits";
          write(row.firstChild, row.className);
          write(row.children[1], brief(entry.text));
        });
    });
}
