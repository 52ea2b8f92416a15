/*
 * Sends requests to the node that served this page. If that needs a token, prompts for one. The tab keeps it, so that
 * the page of the cluster and those of its groups ask only once.
 */

import {byId, write} from "./dom.js";

const TOKEN_KEY = "raft-token";

/* The address of the API, which ends with /groups/NAME/ for a group. */
const ROOT = new URL("..", import.meta.url).href;

/* The group whose page this is, if any. */
export const group = new URL(ROOT).pathname.match(/\/groups\/([a-z0-9_-]+)\/$/)?.[1];

let token = inTab(storage => storage.getItem(TOKEN_KEY)) ?? "";
let asking = null;

/* A browser may forbid storage; then each page asks for the token. */
function inTab(use) {
  try {
    return use(sessionStorage);
  } catch {
    return null;
  }
}

/* An error response of the node, as problem details: https://www.rfc-editor.org/rfc/rfc9457. */
export class Problem extends Error {
  constructor(status, {detail, title, hint, outcome, code} = {}) {
    super(detail ?? title ?? `the node answered with status ${status}`);
    Object.assign(this, {status, hint, outcome, code});
  }
}

export const hasToken = () => token !== "";

/* A `timeout`, in milliseconds, does not count the time in which the user types a token. */
export async function request(path, {headers = {}, timeout, ...options} = {}) {
  for (;;) {
    const used = token;
    const authorization = used ? {Authorization: `Bearer ${used}`} : {};
    const signal = timeout && AbortSignal.timeout(timeout);
    const response = await fetch(ROOT + path.slice(1), {cache: "no-store", signal, ...options, headers: {...headers, ...authorization}});
    if (response.status !== 401) {
      return response;
    }
    if (token === used) {
      await askForToken(used ? "The node does not know this token, or it has expired." : "");
    }
  }
}

/* Returns the response as JSON, or throws a Problem. */
export async function call(path, options) {
  const response = await request(path, options);
  const body = await response.json().catch(() => ({}));
  if (!response.ok) {
    throw new Problem(response.status, body);
  }
  return body;
}

export const post = (path, body) => call(path, {
  method: "POST", headers: {"Content-Type": "application/json"}, body: JSON.stringify(body)
});

/* Prompts for a token. Concurrent requests that need one share the prompt. */
export function askForToken(reason) {
  asking ??= new Promise(resolve => {
    const dialog = byId("token");
    const field = byId("token-field");
    write(byId("token-reason"), reason);
    dialog.querySelector("form").onsubmit = () => {
      token = field.value.trim();
      inTab(storage => storage.setItem(TOKEN_KEY, token));
      field.value = "";
      asking = null;
      resolve();
    };
    dialog.oncancel = event => event.preventDefault();
    // A second Escape cannot be cancelled. Without the prompt, all requests would wait for ever.
    dialog.onclose = () => asking && !dialog.open && dialog.showModal();
    dialog.showModal();
  });
  return asking;
}
