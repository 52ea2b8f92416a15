/* Reads and changes the keys. It uses only listings and transactions, because a path cannot name every key. */

import {call, once, post, problemOf, request} from "./api.js";

const READ_TIMEOUT = 15_000;

/* Identifies the cluster incarnation. A version means nothing in another one, such as a group that was created again. */
const LIFE = "X-Raft-Life";

/* The prefixes that the token may read and write. An empty prefix stands for all keys. */
export const rights = {name: "", read: [], write: []};

export const mayRead = key => rights.read.some(prefix => key.startsWith(prefix));

export const mayWrite = key => rights.write.some(prefix => key.startsWith(prefix));

export async function readRights() {
  Object.assign(rights, await call("/api/v1/rights", {timeout: READ_TIMEOUT}));
}

export const query = parameters => Object.entries(parameters)
  .filter(([, value]) => value)
  .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
  .join("&");

/* Returns a listing. It has the log `index` of its state, and it and its items have the `life` of the cluster. */
export async function scan(options) {
  const response = await request(`/api/v1/kv?${query(options)}`, {timeout: READ_TIMEOUT});
  if (!response.ok) {
    throw await problemOf(response);
  }
  const life = response.headers.get(LIFE);
  const listing = await response.json();
  return {...listing, life, index: response.headers.get("X-Raft-Index"), items: listing.items?.map(item => ({...item, life}))};
}

/* Whether two items certainly have the same value. */
export const isSame = (one, other) => Boolean(one?.life) && ["key", "version", "life"].every(part => one[part] === other?.[part]);

export const count = async (prefix, options) => (await scan({prefix, count: true, ...options})).count;

/* Returns the item of a key, or null. The value is transferred only if the version is not that of the item `known`. */
export async function read(key, known, options) {
  // A key is the first of those that begin with it.
  const first = async kind => (await scan({prefix: key, limit: 1, ...kind, ...options})).items
    .find(item => item.key === key) ?? null;
  const found = await first({keys: true});
  if (isSame(found, known)) {
    return {...found, value: known.value, base64: known.base64};
  }
  return found && first({binary: true});
}

const lifeOf = seen => seen?.life ? {[LIFE]: seen.life} : {};

const headersFor = seen => ({...once(), ...lifeOf(seen)});

/* Whether a folder may have changed since it was counted. Keys may have come and gone in equal numbers. */
export async function hasChanged(prefix, listing) {
  // A watch may lag, but not behind a read at the same node.
  if (await count(prefix) !== listing.count) {
    return true;
  }
  const watch = `/api/v1/watch?${query({prefix, from: listing.index, wait: "1ms", binary: true})}`;
  return call(watch, {headers: lifeOf(listing), timeout: READ_TIMEOUT}).then(({changes}) => changes.length > 0, failure => {
    if (isReplaced(failure)) {
      throw failure;
    }
    return true;
  });
}

/* Executes a step if its key still has the version of `item`, or, without an item, does not exist. */
export const change = (key, item, step) =>
  post("/api/v1/txn?binary=true", {if: [item ? {key, version: item.version} : {key, absent: true}], then: [step]}, headersFor(item));

/* Deletes a folder in the cluster that has sent `listing`, and returns the number of its keys. */
export const deletePrefix = async (prefix, listing) =>
  (await post("/api/v1/txn", {then: [{deletePrefix: prefix}]}, headersFor(listing))).results[0].count;

export const isReplaced = failure => failure.code === "cluster-replaced";

export const isConflict = failure => failure.code === "compare-failed" || isReplaced(failure);
