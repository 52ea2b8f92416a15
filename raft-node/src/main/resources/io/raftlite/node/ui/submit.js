/* Sends commands, and shows their results. */

import {hasToken, request} from "./api.js";
import {byId, copy, html, visible} from "./dom.js";
import {quoted} from "./words.js";

const KEPT = 8;
const field = byId("command");
const answers = byId("answers");

/* A node of the store takes texts, any other state machine bytes. */
let isStore = true;

const target = () => isStore
  ? {path: "/submit", body: JSON.stringify({command: field.value}), type: "application/json"}
  : {path: "/api/v1/machine/submit", body: field.value, type: "application/octet-stream"};

/* The field keeps a command after it was submitted, so that it can be repeated. */
let submitted = "";

export const hasDraft = () => field.value !== "" && field.value !== submitted;

function curl() {
  const {path, body} = target();
  const token = hasToken() ? '-H "Authorization: Bearer $TOKEN" ' : "";
  return `curl ${token}${isStore ? "-d" : "--data-binary"} ${quoted(body)} ${location.origin}${path}`;
}

async function send() {
  const {path, body, type} = target();
  const command = field.value;
  try {
    const response = await request(path, {method: "POST", body, headers: {"Content-Type": type}});
    const text = await response.text();
    if (response.ok && !isStore) {
      show(command, text || "done", `index ${response.headers.get("X-Raft-Index")}`);
      return;
    }
    const reply = JSON.parse(text);
    if (reply.success) {
      show(command, reply.result, `index ${reply.index}, term ${reply.term}`);
    } else {
      const isUnknown = reply.outcome === "unknown";
      show(command, reply.detail ?? reply.title, isUnknown ? "it may have taken effect" : reply.hint, true);
    }
  } catch {
    show(command, "The node did not answer.", "it may have taken effect", true);
  }
}

function show(command, result, note, isRefused = false) {
  answers.prepend(html("li", {class: isRefused ? "refused" : null},
    html("code", {}, html("bdi", {}, visible(command))),
    html("span", {}, isRefused ? "Refused: " : "", html("bdi", {}, visible(result))),
    html("small", {}, note ?? "")));
  while (answers.children.length > KEPT) {
    answers.lastChild.remove();
  }
}

export function startSubmit(hasStore) {
  isStore = hasStore;
  field.placeholder = isStore ? "SET x=100" : "bytes of a command, as text";
  byId("submit").addEventListener("submit", event => {
    event.preventDefault();
    if (field.value) {
      submitted = field.value;
      send();
    }
  });
  byId("curl").addEventListener("click", event => copy(curl(), event.currentTarget));
}
