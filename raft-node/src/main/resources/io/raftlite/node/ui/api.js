/* Sends requests to the node that served this page. If that needs a token, prompts for one. */

import {requireToken, token} from "./token.js";

const WRITE_TIMEOUT = 30_000;

/* The address of the API, which ends with /groups/NAME/ for a group. */
export const ROOT = new URL("..", import.meta.url).href;

/* The group whose page this is, if any. */
export const group = new URL(ROOT).pathname.match(/\/groups\/([a-z0-9_-]+)\/$/)?.[1];

/* The path from ROOT to what the node serves beside its groups. */
export const PORT = group ? "/../.." : "";

/* An error response of the node, as problem details: https://www.rfc-editor.org/rfc/rfc9457. */
export class Problem extends Error {
  constructor(status, {detail, title, hint, outcome, code, nodes, presence, groups} = {}) {
    super(detail ?? title ?? `the node answered with status ${status}`);
    Object.assign(this, {status, hint, outcome, code, nodes, presence, groups});
  }
}

export const problemOf = async (response, defaults) =>
  new Problem(response.status, {...defaults, ...await response.json().catch(() => ({}))});

/*
 * A `timeout`, in milliseconds, does not count the time in which the user types a token. Throws a Problem with the status
 * 401 if the user gives none.
 */
export async function request(path, {headers = {}, timeout, ...options} = {}) {
  for (;;) {
    const used = token();
    const authorization = used ? {Authorization: `Bearer ${used}`} : {};
    const signal = timeout && AbortSignal.timeout(timeout);
    const response = await fetch(ROOT + path.slice(1), {cache: "no-store", signal, ...options, headers: {...headers, ...authorization}});
    if (response.status !== 401) {
      return response;
    }
    if (token() === used && !await requireToken(used ? "The node does not know this token, or it has expired." : "")) {
      throw new Problem(401, {detail: "the node needs a token", outcome: "not-applied"});
    }
  }
}

/* Prompts for another token after a refusal with 403, and links to the groups in which the present one has rights. */
export function replaceToken({message, groups = []}) {
  const links = groups.map(name => ({name, href: new URL(`.${PORT}/groups/${encodeURIComponent(name)}/`, ROOT).href}));
  return requireToken(links.length > 0 ? "This token has rights only in some groups." : `${message}.`, links);
}

/* Returns the response as JSON, or throws a Problem. */
export async function call(path, options) {
  const response = await request(path, options);
  if (!response.ok) {
    throw await problemOf(response);
  }
  return response.json();
}

/* Sends a change, and returns the text and the headers of its response. Any failure is a Problem with an outcome. */
export async function send(path, body, headers) {
  try {
    const response = await request(path, {method: "POST", body, headers, timeout: WRITE_TIMEOUT});
    if (!response.ok) {
      // A proxy does not say what has become of the request.
      throw await problemOf(response, {outcome: "unknown"});
    }
    return {text: await response.text(), headers: response.headers};
  } catch (failure) {
    throw failure instanceof Problem ? failure : new Problem(0, {detail: "the node did not answer", outcome: "unknown"});
  }
}

export const post = async (path, body, headers) =>
  JSON.parse((await send(path, JSON.stringify(body), {"Content-Type": "application/json", ...headers})).text);

/* The header with which a command is applied once. A browser repeats a request by itself if its connection breaks. */
export const once = () => ({"Idempotency-Key": crypto.getRandomValues(new Uint32Array(4)).join("-")});

/* Describes a failed change, or a failed read before it. */
export function explain(failure) {
  if (failure instanceof TypeError || failure instanceof DOMException) {
    return "Nothing was changed: the node did not answer.";
  }
  if (failure.outcome === "unknown") {
    return `The outcome is unknown: ${failure.message}. The change may have taken effect, or may still do so.`;
  }
  // The hint for a missing group is for programs.
  return failure.hint && failure.code !== "no-group" ? `${failure.message} (${failure.hint})` : failure.message;
}
