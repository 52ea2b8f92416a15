/* The matrix of groups and nodes. It shows one page of rows, so that a thousand groups cost no more than fifty. */

import {byId, html, set, svg, sync, write} from "./dom.js";
import {isOther, pageAt} from "./gone.js";
import {number, plural, shortName, size} from "./words.js";

const PAGE = 50;
const NAME_LENGTH = 16;

/* Each state has its own shape. Leader, follower and learner have those of the ring. */
const SHAPES = {
  leader: "M0-8 7-4V4L0 8-7 4V-4Z",
  follower: "M-5 0A5 5 0 1 1 5 0A5 5 0 1 1-5 0Z",
  learner: "M-5-5H5V5H-5Z",
  lagging: "M0-7 7 6H-7Z",
  "moving in": "M0-7V4M-4 0 0 4 4 0M-6 7H6",
  "moving out": "M0 4V-7M-4-3 0-7 4-3M-6 7H6",
  starting: "M-5 0h.1M0 0h.1M5 0h.1",
  halted: "M-3-6V6M3-6V6",
  refused: "M-6 0A6 6 0 1 1 6 0A6 6 0 1 1-6 0ZM-4 4 4-4",
  damaged: "M2-7-3-1 3 1-2 7",
  outdated: "M-5-6H5L-5 6H5Z",
  failed: "M0-7V2M0 6v.1",
  stopping: "M0-7V0M-4-4A6 6 0 1 0 4-4",
  "disk-full": "M-6-5H6M-6 0H6M-6 5H6",
  stalled: "M-6-5-1 0-6 5M4-6V6",
  "no-leader": "M-4-3A4 4 0 1 1 0 1V2M0 6v.1",
  warning: "M0-7 7 0 0 7-7 0Z",
  down: "M-5-5 5 5M5-5-5 5"
};

const filter = byId("filter");
let cluster = {nodes: [], groups: []};
let page = 0;

const mark = state => svg("svg", {class: `state ${state}`, viewBox: "-9 -9 18 18", "aria-hidden": "true"},
  svg("title", {}, state), svg("path", {d: SHAPES[state] ?? SHAPES.starting}));

/* A leader with a fault has two marks. */
const statesOf = ({state, health}) => health === "ok" ? [state] : state === "leader" ? [state, health] : [health];

const statesAt = ({replicas, move}, id) => [
  ...replicas.filter(replica => replica.node === id).flatMap(statesOf), move?.to === id && "moving in", move?.from === id && "moving out"
].filter(Boolean);

/* Prefers this node, which has the token already. Another node is asked only if the group does not run here. */
function linkTo(group) {
  const running = cluster.nodes.filter(node => node.up && group.replicas.some(replica => replica.node === node.id && !["starting", "damaged", "failed"].includes(replica.state)));
  const isHere = running.some(node => node.id === cluster.self);
  const other = isHere ? undefined : running.find(node => isOther(node.url));
  return running.length === 0 ? null : `${other ? pageAt(other.url) : ""}groups/${encodeURIComponent(group.name)}/`;
}

function fillRow(row, group) {
  sync(row, [{id: " name"}, ...cluster.nodes, {id: " size"}], column => column.id,
    ({id}) => id === " name" ? html("th", {scope: "row"}, html("a", {}, group.name), html("small"))
      : html("td", {class: id === " size" ? "number" : null}),
    (cell, {id}) => {
      if (id === " name") {
        set(cell.firstChild, "href", linkTo(group));
        set(cell.lastChild, "class", group.level);
        write(cell.lastChild, group.text);
      } else if (id === " size") {
        write(cell, group.bytes > 0 ? size(group.bytes) : "");
      } else {
        const states = statesAt(group, id);
        if (cell.dataset.states !== states.join()) {
          cell.dataset.states = states.join();
          cell.replaceChildren(...states.map(mark), html("span", {class: "unseen"}, states.join(", ")));
        }
      }
    });
}

export function showMatrix(latest = cluster) {
  cluster = latest;
  const words = filter.value.toLowerCase().split(/\s+/).filter(Boolean);
  const found = cluster.groups.filter(group => {
    const text = [group.name, group.text, group.move ? "moving" : "", ...group.replicas.flatMap(statesOf)].join(" ");
    return words.every(word => text.includes(word));
  });
  const last = Math.max(0, Math.ceil(found.length / PAGE) - 1);
  page = Math.min(page, last);
  const rows = found.slice(page * PAGE, (page + 1) * PAGE);
  sync(byId("matrix-head"), [{id: " name", label: "Group"}, ...cluster.nodes, {id: " size", label: "Size"}], column => column.id,
    ({id}) => html("th", {scope: "col", class: id === " size" ? "number" : null}, html("span"), html("small")),
    (cell, column) => {
      set(cell, "title", column.name);
      write(cell.firstChild, column.label ?? shortName(column.name, NAME_LENGTH));
      write(cell.lastChild, column.zone ?? "");
    });
  sync(byId("group-rows"), rows, group => group.name, () => html("tr"), fillRow);
  byId("previous").disabled = page === 0;
  byId("next").disabled = page === last;
  byId("previous").hidden = byId("next").hidden = last === 0;
  write(byId("shown"), found.length === 0 ? "No group matches." : last === 0 ? plural(found.length, "group")
    : `${number(page * PAGE + 1)} to ${number(page * PAGE + rows.length)} of ${plural(found.length, "group")}`);
}

function turnTo(wanted) {
  const pressed = document.activeElement;
  page = wanted;
  showMatrix();
  // A button that becomes disabled would take the keyboard's focus with it.
  if (pressed?.disabled) {
    byId(page === 0 ? "next" : "previous").focus();
  }
}

filter.addEventListener("input", () => turnTo(0));
byId("previous").addEventListener("click", () => turnTo(page - 1));
byId("next").addEventListener("click", () => turnTo(page + 1));
byId("legend").append(...Object.keys(SHAPES).map(state => html("li", {}, mark(state), state)));
