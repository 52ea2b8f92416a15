/* Reads and changes the keys. It uses only listings and transactions, because a path cannot name every key. */

import {call, post} from "./api.js";


const READ_TIMEOUT = 15_000;

const get = path => call(path, {timeout: READ_TIMEOUT});

/* The prefixes that the token may read and write. An empty prefix stands for all keys. */
export const rights = {name: "", read: [], write: []};

export const mayRead = key => rights.read.some(prefix => key.startsWith(prefix));

export const mayWrite = key => rights.write.some(prefix => key.startsWith(prefix));

export async function readRights() {
  Object.assign(rights, await get("/api/v1/rights"));
}

export const query = parameters => Object.entries(parameters)
  .filter(([, value]) => value)
  .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
  .join("&");

export const scan = options => get(`/api/v1/kv?${query(options)}`);

export const count = async (prefix, options) => (await scan({prefix, count: true, ...options})).count;

/* Returns the item of a key, or null. The value is transferred only if the version is not that of the item `known`. */
export async function read(key, known, options) {
  // A key is the first of those that begin with it.
  const first = async kind => (await scan({prefix: key, limit: 1, ...kind, ...options})).items
    .find(item => item.key === key) ?? null;
  const found = await first({keys: true});
  if (found && known?.key === key && known.version === found.version) {
    return {...found, value: known.value, base64: known.base64};
  }
  return found && first({binary: true});
}

/* Executes a step if its key still has the version of `item`, or, without an item, does not exist. */
export const change = (key, item, step) =>
  post("/api/v1/txn?binary=true", {if: [item ? {key, version: item.version} : {key, absent: true}], then: [step]});

export const deletePrefix = async prefix => (await post("/api/v1/txn", {then: [{deletePrefix: prefix}]})).results[0].count;

export const isConflict = failure => failure.code === "compare-failed";

/* Describes a failed write. */
export function explain(failure) {
  if (failure instanceof TypeError) {
    return "The node did not answer. The change may have taken effect.";
  }
  const advice = failure.outcome === "unknown" ? "The change may have taken effect." : failure.hint;
  return advice ? `${failure.message} (${advice})` : failure.message;
}
