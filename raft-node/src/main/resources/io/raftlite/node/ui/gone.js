/* Reports that this node is unreachable, and redirects to the page of another one. */

import {roleOf} from "./cluster.js";
import {byId, html, sync, write} from "./dom.js";

/* A connection that is back within this time is not reported as lost. */
const GRACE_PERIOD = 1000;
const REDIRECT_DELAY = 3000;

export class Gone {
  #since = 0;
  #stays = false;
  #hasDraft;

  /* Whether to stay on this page: the demo's page keeps working when nodes die. */
  isAtHome = false;

  /* `hasDraft` returns whether a redirect would lose something that the user has typed. */
  constructor(hasDraft = () => false) {
    this.#hasDraft = hasDraft;
    byId("stay").addEventListener("click", () => { this.#stays = true; });
  }

  lose(reason) {
    this.#since ||= performance.now();
    write(byId("gone-title"), reason ? `The node sends no news: ${reason}` : "This node does not answer");
  }

  open() {
    this.#since = 0;
    this.#stays = false;
    byId("gone").hidden = true;
  }

  get isGone() {
    return this.#since > 0 && performance.now() - this.#since > GRACE_PERIOD;
  }

  /*
   * Links to the other members, and redirects to the first one after a delay. The content security policy forbids probing
   * them. So it redirects only if the browser has reached this node at the address that the members use for it; behind a
   * forwarded port or a proxy, their addresses may lead nowhere.
   */
  update({nodes}) {
    byId("gone").hidden = false;
    const others = this.isAtHome ? [] : nodes.filter(node => roleOf(node) !== "unreachable" && isOther(node.url));
    sync(byId("others"), others, node => node.url, node => html("a", {href: pageAt(node.url)}, `Go to ${node.name}`), () => {});
    const isTyping = document.activeElement?.matches("input") || this.#hasDraft() || document.querySelector("dialog[open]");
    const isDirect = nodes.some(node => isHere(node.url));
    const follows = others.length > 0 && isDirect && !this.#stays && !isTyping;
    byId("stay").hidden = !follows;
    write(byId("gone-text"), follows ? `This page moves on to ${others[0].name} in a moment.` : "Trying again …");
    if (follows && performance.now() - this.#since > GRACE_PERIOD + REDIRECT_DELAY) {
      this.#stays = true;
      location.assign(pageAt(others[0].url));
    }
  }
}

/* Without its final slash, the address of a group is no page, and needs a token. */
export const pageAt = url => url.replace(/\/?$/, "/");

const originOf = url => new URL(url).origin.replace(/\/\/(127\.0\.0\.1|\[::1])(?=:|$)/, "//localhost");

const isHere = url => URL.canParse(url) && originOf(url) === originOf(location.href);

export function isOther(url) {
  return URL.canParse(url) && /^https?:$/.test(new URL(url).protocol) && !isHere(url);
}
