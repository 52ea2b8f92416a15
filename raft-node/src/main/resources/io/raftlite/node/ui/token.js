/*
 * The token of this tab, and the prompt for it. The tab keeps it, so that the page of the cluster and those of its groups
 * ask only once.
 */

import {codeOf, html, write} from "./dom.js";

/** @typedef {{name: string, href: string}} Link a group in which a token has rights */

const KEY = "raft-token";

/* What no token has, and a header cannot carry. */
const FOREIGN = /[^!-~]/u;

/** Sends "change" when the user has entered a token. What an earlier one has shown must then go. */
export const tokens = new EventTarget();

const reason = html("p", {id: "token-reason", role: "status"});
const groups = html("p", {id: "token-groups"});
const field = html("input", {id: "token-field", class: "code", type: "password", autocomplete: "off", required: true, autofocus: true});
const dialog = html("dialog", {id: "token", "aria-labelledby": "token-title", onclose: () => dialog.open || answer(false)},
  html("form", {onsubmit: submit},
    html("h2", {id: "token-title"}, "This node needs a token"), reason, groups,
    html("label", {for: "token-field"}, "Token"), field,
    html("p", {class: "note"}, "This tab keeps it for the pages of this node, until you close the tab."),
    html("div", {class: "buttons"},
      html("button", {type: "button", onclick: () => dialog.close()}, "Cancel"), html("button", {class: "main"}, "Continue"))));

/* Stays on the page after Cancel, as the way back to the prompt. */
const refusal = html("span");
const banner = html("p", {id: "no-token", hidden: true}, refusal,
  html("button", {type: "button", onclick: () => ask(reason.dataset.refusal)}, "Enter a token"));
const another = html("button", {id: "other-token", type: "button", onclick: () => ask()}, "Use another token");

let current = inTab(storage => storage.getItem(KEY)) ?? "";

/** @type {PromiseWithResolvers<boolean> | undefined} */
let asking;

/**
 * A browser may forbid storage; then each page asks for the token.
 * @template T
 * @param {(storage: Storage) => T} use
 */
function inTab(use) {
  try {
    return use(sessionStorage);
  } catch {
    return null;
  }
}

export const token = () => current;

/** Whether the node has refused the present token, or wants one. */
export const lacksToken = () => !banner.hidden;

/** @returns {Promise<unknown>} */
export const nextToken = () => new Promise(resolve => tokens.addEventListener("change", resolve, {once: true}));

/**
 * Says that the page cannot go on with the present token, and prompts for another. Resolves with false at Cancel.
 * @param {string} why empty if there is no token yet
 * @param {Link[]} links
 */
export function requireToken(why, links = []) {
  const offer = () => links.map(({name, href}) => html("a", {href}, `Open the group ${name}`));
  refusal.replaceChildren(why || "This node needs a token.", ...offer());
  groups.replaceChildren(...offer());
  reason.dataset.refusal = why;
  banner.hidden = false;
  return ask(why);
}

/* Concurrent requests share the prompt. */
function ask(why = "") {
  if (!asking) {
    asking = Promise.withResolvers();
    write(reason, why);
    field.value = "";
    dialog.showModal();
  }
  return asking.promise;
}

/** @param {boolean} hasToken */
function answer(hasToken) {
  asking?.resolve(hasToken);
  asking = undefined;
  field.value = "";
}

/** @param {SubmitEvent} event */
function submit(event) {
  event.preventDefault();
  const typed = field.value.trim();
  const [foreign] = typed.match(FOREIGN) ?? [];
  if (foreign || !typed) {
    write(reason, foreign ? `A token cannot have ${describe(foreign)}. Paste the token alone, without quotes.` : "The field has only spaces.");
    field.select();
    return;
  }
  current = typed;
  inTab(storage => storage.setItem(KEY, typed));
  banner.hidden = true;
  another.hidden = false;
  groups.replaceChildren();
  tokens.dispatchEvent(new Event("change"));
  answer(true);
  dialog.close();
}

/** @param {string} character */
function describe(character) {
  return /[\p{L}\p{N}\p{P}\p{S}]/u.test(character) ? `the character ${character}` : `a space or an invisible character, here ${codeOf(character)}`;
}

current = FOREIGN.test(current) ? "" : current;
another.hidden = current === "";
document.querySelector("header")?.append(another);
document.querySelector("main")?.prepend(banner);
document.body.append(dialog);
