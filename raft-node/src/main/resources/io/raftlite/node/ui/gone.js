/* Reports that this node is unreachable or lacks the group, and redirects to the page of one that responds. */

import {group} from "./api.js";
import {roleOf} from "./cluster.js";
import {byId, html, sync, write} from "./dom.js";
import {firstResponding} from "./probe.js";

/* A connection that is back within this time is not reported as lost. */
const GRACE_PERIOD = 1000;
const REDIRECT_DELAY = 3000;
const PROBE_PAUSE = 1000;

export class Gone {
  #since = 0;
  #stays = false;
  #isDirect = false;
  #follows = false;
  #isProbing = false;
  #isAlone = false;
  /* The nodes that may run the group, if this one has said that it does not. */
  #hosts = null;
  #hasDraft;

  /* Whether to stay on this page: the demo's page keeps working when nodes die. */
  isAtHome = false;

  /* `hasDraft` returns whether a redirect would lose something that the user has typed. */
  constructor(hasDraft = () => false) {
    this.#hasDraft = hasDraft;
    byId("stay").addEventListener("click", () => { this.#stays = true; });
  }

  /* `problem` is what the node has responded, if anything. */
  lose(problem) {
    this.#since ||= performance.now();
    const exists = problem?.presence === "possible";
    this.#hosts = problem?.code !== "no-group" ? null : exists ? problem.nodes.map(url => ({url, name: new URL(url).host})) : [];
    write(byId("gone-title"), this.#hosts ? `This node ${exists ? "does not run the" : "knows no"} group ${group}.`
      : problem ? `The node sends no news: ${problem.message}` : "This node does not answer.");
  }

  open() {
    this.#since = 0;
    this.#stays = this.#isAlone = this.#follows = false;
    byId("gone").hidden = true;
  }

  get isGone() {
    return this.#since > 0 && performance.now() - this.#since > GRACE_PERIOD;
  }

  /*
   * Links to the other members, and after a delay redirects to one that responds. It does so only if the browser has reached
   * this node at the address that the members use for it; behind a forwarded port or a proxy, theirs may lead elsewhere.
   */
  update({nodes}) {
    byId("gone").hidden = false;
    this.#isDirect ||= nodes.some(node => isHere(node.url));
    const others = (this.#hosts ?? (this.isAtHome ? [] : nodes)).filter(node => isOther(node.url));
    sync(byId("others"), others.filter(node => roleOf(node) !== "unreachable"), node => node.url,
      node => html("a", {href: pageAt(node.url)}, `Go to ${node.name}`), () => {});
    const isTyping = document.activeElement?.matches("input") || this.#hasDraft() || document.querySelector("dialog[open]");
    this.#follows = others.length > 0 && this.#isDirect && !this.#stays && !isTyping;
    byId("stay").hidden = !this.#follows;
    write(byId("gone-text"), !this.#follows ? "Trying again …"
      : this.#isAlone ? "No other node responds. Trying again …" : "This page moves on to a node that responds in a moment.");
    if (this.#follows && !this.#isProbing && performance.now() - this.#since > GRACE_PERIOD + REDIRECT_DELAY) {
      this.#move(others.map(node => node.url));
    }
  }

  async #move(urls) {
    this.#isProbing = true;
    const found = await firstResponding(urls);
    this.#isAlone = !found;
    if (found && this.#follows && !this.#stays) {
      this.#stays = true;
      location.assign(pageAt(found));
    }
    setTimeout(() => { this.#isProbing = false; }, PROBE_PAUSE);
  }
}

/* Without its final slash, the address of a group is no page, and needs a token. */
export const pageAt = url => url.replace(/\/?$/, "/");

const originOf = url => new URL(url).origin.replace(/\/\/(127\.0\.0\.1|\[::1])(?=:|$)/, "//localhost");

const isHere = url => URL.canParse(url) && originOf(url) === originOf(location.href);

export function isOther(url) {
  return URL.canParse(url) && /^https?:$/.test(new URL(url).protocol) && !isHere(url);
}
