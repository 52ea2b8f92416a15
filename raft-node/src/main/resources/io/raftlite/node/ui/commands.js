/* The commands that the page offers for a terminal. They name the program as the reader starts it, and this cluster. */

import {PORT, ROOT, group, request} from "./api.js";
import {quoted} from "./words.js";

/** @typedef {{client: string, demo: string}} Programs the beginnings of command lines */

/** @param {string} client */
const atThisNode = client => `${client} -e ${quoted(location.origin)}`;

/** @type {Programs} */
let programs = {client: atThisNode("raft-client"), demo: ""};

/**
 * The page of a group concerns only that group. Without --group, "members remove" would change all of them.
 * @param {string} words
 */
export const clientCommand = words => `${programs.client}${group ? ` --group ${group}` : ""} ${words}`;

/** @param {string} words */
export const demoCommand = words => `${programs.demo} ${words}`;

/** @param {Programs} ofDemo */
export function usePrograms(ofDemo) {
  programs = ofDemo;
}

/** Learns how the reader starts the programs, and resolves with whether the demo serves this page. */
export async function findPrograms() {
  /** @param {Promise<Response>} response */
  const json = response => response.then(found => found.json()).catch(() => ({}));
  const {client = "raft-client"} = await json(fetch(`${ROOT}ui/programs.json`));
  programs.client = atThisNode(client);
  const {commands} = await json(request(`${PORT}/demo/state`));
  programs = commands ?? programs;
  return commands !== undefined;
}
