/* Tracks the cluster in the feed, so that the tour can wait for a condition. */

import {clusterOf} from "./cluster.js";

const LIMIT = 60_000;

export class Observer extends EventTarget {
  #history;
  /* The candidates of each term, and the terms that had a leader. */
  #candidates = new Map();
  #won = new Set();
  #interruption = null;

  constructor(feed, history) {
    super();
    this.#history = history;
    feed.addEventListener("message", ({detail: {nodes = []}}) => {
      for (const {node, role, term, leader} of nodes) {
        if (role === "candidate") {
          this.#candidates.set(term, new Set(this.#candidates.get(term)).add(node));
        } else if (leader) {
          this.#won.add(term);
        }
      }
      this.dispatchEvent(new Event("change"));
    });
  }

  /* The time of the latest news. */
  get time() {
    return this.#history.newest;
  }

  get cluster() {
    return clusterOf(this.#history.at(this.time));
  }

  member(name) {
    return this.cluster.nodes.find(node => node.name === name);
  }

  /* A demo that starts anew uses the same terms again. */
  forgetElections() {
    this.#candidates.clear();
    this.#won.clear();
  }

  /* A term after this one that had several candidates and no leader so far. */
  splitAfter(term) {
    return [...this.#candidates].find(([one, nodes]) => one > term && nodes.size > 1 && !this.#won.has(one));
  }

  /* Fails the present wait and all later ones with this error, or with null lets them wait again. */
  interrupt(error) {
    this.#interruption = error;
    this.dispatchEvent(new Event("change"));
  }

  /* Resolves with the first result that "find" has for the cluster; fails after the timeout. */
  until(find, what) {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => end(reject, new Error(`It takes too long ${what}. Try again.`)), LIMIT);
      const check = () => {
        const found = this.#interruption ?? find(this.cluster);
        if (found) {
          end(this.#interruption ? reject : resolve, found);
        }
      };
      const end = (settle, value) => {
        clearTimeout(timer);
        this.removeEventListener("change", check);
        settle(value);
      };
      this.addEventListener("change", check);
      check();
    });
  }
}
