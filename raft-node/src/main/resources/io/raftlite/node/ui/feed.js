/* Reads the node's event feed, and reconnects when it breaks. See GET /api/v1/events. */

import {Problem, problemOf, replaceToken, request} from "./api.js";
import {lacksToken, nextToken, tokens} from "./token.js";

/* The read timeout. The node sends at least a comment every five seconds. */
const READ_TIMEOUT = 12_000;
const PAUSE = 700;

const pause = time => new Promise(resolve => setTimeout(resolve, time));

/* Events: "message" with what the node sent, and "lost" and "open" for the connection. */
export class Feed extends EventTarget {
  async run() {
    for (;;) {
      try {
        await this.#read();
        this.#emit("lost");
      } catch (failure) {
        if (failure.status === 401 || (failure.status === 403 && !await replaceToken(failure))) {
          await nextToken();
        } else if (failure.status !== 403) {
          this.#emit("lost", failure instanceof Problem ? failure : undefined);
        }
      }
      await pause(PAUSE);
    }
  }

  #emit(type, detail) {
    this.dispatchEvent(new CustomEvent(type, {detail}));
  }

  /*
   * Reads the feed from its start, which has few events. Event ids belong to one node, and behind the demo's address
   * the next connection may reach another.
   */
  async #read() {
    const connection = new AbortController();
    let timer = setTimeout(() => lacksToken() || connection.abort(), READ_TIMEOUT);
    try {
      const response = await request("/api/v1/events", {signal: connection.signal});
      if (!response.ok) {
        throw await problemOf(response);
      }
      tokens.addEventListener("change", () => connection.abort(), {signal: connection.signal});
      this.#emit("open");
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      let rest = "";
      for (let part = await reader.read(); !part.done; part = await reader.read()) {
        clearTimeout(timer);
        timer = setTimeout(() => connection.abort(), READ_TIMEOUT);
        const blocks = (rest + part.value.replaceAll("\r", "")).split("\n\n");
        rest = blocks.pop();
        blocks.forEach(block => this.#take(block));
      }
    } finally {
      clearTimeout(timer);
      connection.abort();
    }
  }

  #take(block) {
    const data = block.split("\n")
      .filter(line => line.startsWith("data:"))
      .map(line => line.slice(5))
      .join("\n");
    if (data) {
      this.#emit("message", JSON.parse(data));
    }
  }
}
