/* The ends of all logs side by side: a cell is an entry with its term, a column an index. */

import {conflictOf, roleOf, termAt} from "./cluster.js";
import {byId, html, set, sync, write} from "./dom.js";
import {number, shortIndex, shortName, termClass} from "./words.js";

const narrow = matchMedia("(max-width: 620px)");
const head = byId("log-head");
const body = byId("log-body");

function cellOf(node, index) {
  if (roleOf(node) === "unreachable" || node.lastIndex === undefined || index > node.lastIndex) {
    return {kind: "absent", text: "", words: "none"};
  }
  if (index < (node.firstIndex ?? 1)) {
    return {kind: "packed", text: "▪", words: "in the snapshot"};
  }
  const term = termAt(node, index);
  const isCommitted = index <= (node.commitIndex ?? 0);
  return {
    kind: `entry ${termClass(term)}${isCommitted ? "" : " open"}`,
    text: term ?? "?",
    words: isCommitted ? "" : "not committed"
  };
}

function stateOf(node, leader, last) {
  if (roleOf(node) === "unreachable") {
    return "no answer";
  }
  if (conflictOf(node, leader)) {
    return "differs";
  }
  const behind = node.peer?.lag ?? last - node.lastIndex;
  return Number.isNaN(behind) ? "" : behind > 0 ? `${number(behind)} behind` : "up to date";
}

export function showLogs({nodes, leader}) {
  const last = Math.max(0, ...nodes.filter(node => roleOf(node) !== "unreachable").map(node => node.lastIndex ?? 0));
  const count = narrow.matches ? 4 : 10;
  const first = Math.max(1, last - count + 1);
  const indexes = Array.from({length: count}, (_, position) => first + position);
  byId("logs").classList.toggle("unknown", last === 0);
  const titles = ["Node", ...indexes.map(index => index <= last ? shortIndex(index) : ""), "Replicated", "Snapshot"];
  sync(head, titles.map((title, position) => ({title, position})), item => item.position,
    () => html("th", {scope: "col"}),
    (cell, {title, position}) => {
      write(cell, title);
      set(cell, "title", title.startsWith("…") ? number(indexes[position - 1]) : null);
      set(cell, "class", position > 0 && position <= count ? "index" : null);
    });
  sync(body, nodes, node => node.name, createRow, (row, node) => updateRow(row, node, leader, indexes, last));
}

function createRow() {
  return html("tr", {}, html("th", {scope: "row"}));
}

function updateRow(row, node, leader, indexes, last) {
  const snapshot = node.snapshotIndex > 0 ? `to ${number(node.snapshotIndex)}` : node.lastIndex ? "none" : "";
  const cells = [
    {kind: "name", text: shortName(node.name)},
    ...indexes.map(index => cellOf(node, index)),
    {kind: "state", text: stateOf(node, leader, last)},
    {kind: "state", text: roleOf(node) === "unreachable" ? "" : snapshot}
  ];
  while (row.children.length < cells.length) {
    row.append(html("td", {}, html("span"), html("span", {class: "unseen"})));
  }
  while (row.children.length > cells.length) {
    row.lastChild.remove();
  }
  cells.forEach(({kind, text, words = ""}, position) => {
    const cell = row.children[position];
    set(cell, "class", kind);
    write(position === 0 ? cell : cell.firstChild, text);
    if (position > 0) {
      write(cell.lastChild, words && ` ${words}`);
    }
  });
}
