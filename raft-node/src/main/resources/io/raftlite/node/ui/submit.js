/* Sends commands, and shows their results. */

import {ROOT, once, send} from "./api.js";
import {byId, copy, html, set, visible, write} from "./dom.js";
import {token, tokens} from "./token.js";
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
  const authorization = token() ? '-H "Authorization: Bearer $TOKEN" ' : "";
  return `curl ${authorization}--data-raw ${quoted(body)} ${quoted(ROOT + path.slice(1))}`;
}

async function submit() {
  const {path, body, type} = target();
  const show = addAnswer(field.value);
  show("pending", "Pending …");
  try {
    const {text, headers} = await send(path, body, {"Content-Type": type, ...once()});
    const reply = isStore ? JSON.parse(text) : {result: text || "done", index: headers.get("X-Raft-Index")};
    show("", reply.result, `index ${reply.index}${reply.term ? `, term ${reply.term}` : ""}`);
  } catch ({outcome, message, hint}) {
    if (outcome === "applied" || outcome === "not-applied") {
      show("refused", `${outcome === "applied" ? "No" : "Refused"}: ${message}`, hint);
    } else {
      show("unknown", `Outcome unknown: ${message}`, "it may have taken effect, or may still do so");
    }
  }
}

/* Lists a command, and returns the function that shows what has become of it. */
function addAnswer(command) {
  const [result, note] = [html("bdi"), html("small")];
  const item = html("li", {}, html("code", {}, html("bdi", {}, visible(command))), html("span", {}, result), note);
  answers.prepend(item);
  while (answers.children.length > KEPT) {
    answers.lastChild.remove();
  }
  return (kind, text, remark = "") => {
    set(item, "class", kind);
    write(result, visible(text));
    write(note, remark);
  };
}

export function useMachine(hasStore) {
  isStore = hasStore;
  field.placeholder = isStore ? "SET x=100" : "bytes of a command, as text";
}

byId("submit").addEventListener("submit", event => {
  event.preventDefault();
  if (field.value) {
    submitted = field.value;
    submit();
  }
});
byId("curl").addEventListener("click", event => copy(curl(), event.currentTarget));
tokens.addEventListener("change", () => answers.replaceChildren(...answers.querySelectorAll(".pending")));
