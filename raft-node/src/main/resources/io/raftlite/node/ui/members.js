/* The members and what can be done with them. A dialog says first what a change does to the majority. */

import {call, explain, group, post} from "./api.js";
import {isAnswering, majorityOf, roleOf} from "./cluster.js";
import {clientCommand} from "./commands.js";
import {byId, html, set, sync, write} from "./dom.js";
import {list, number, plural, quoted} from "./words.js";

const dialog = byId("change");
let cluster = {nodes: [], voters: []};
let pending = null;

const isVoter = node => node.kind === "voter" || node.kind === "leaving";
const othersThan = node => cluster.voters.filter(one => one.name !== node.name);

/* A voter that does not answer has failed already. */
function majorityWith(voters) {
  const needed = majorityOf(voters.length);
  const silent = voters.filter(node => !isAnswering(node)).map(node => node.name);
  const spare = voters.length - silent.length - needed;
  const size = `The ${group ? "group" : "cluster"} then has ${plural(voters.length, "voter")} and needs ${needed} of them`;
  const cause = silent.length === 0 ? "," : `. ${list(silent)} ${silent.length === 1 ? "does" : "do"} not answer,`;
  const effect = spare < 0 ? "would lose its majority, and take no commands"
    : `tolerates ${spare === 0 ? "no" : number(spare)} ${silent.length > 0 ? "further " : ""}failure${spare > 1 ? "s" : ""}`;
  return `${size}${cause} so it ${effect}.`;
}

const CHANGES = {
  transfer: {
    label: "Make leader",
    isOffered: node => isVoter(node) && roleOf(node) === "follower",
    title: node => `Make ${node.name} the leader?`,
    effect: () => "The majority stays as it is. Commands wait for some milliseconds, until the new leader leads.",
    command: node => clientCommand(`transfer ${quoted(node.id)}`),
    send: node => post("/api/v1/transfer", {to: node.id})
  },
  promote: {
    label: "Promote",
    isOffered: node => node.kind === "learner",
    title: node => `Let ${node.name} vote?`,
    effect: node => majorityWith([...othersThan(node), node]),
    command: node => clientCommand(`members promote ${quoted(node.id)}`),
    send: (node, index) => post("/api/v1/members", {change: "promote", id: node.id, index})
  },
  remove: {
    label: "Remove",
    isOffered: node => !isVoter(node) || cluster.voters.length > 1,
    title: node => `Remove ${node.name} from ${group ? `the group ${group}` : "the cluster"}?`,
    effect: node => isVoter(node)
      ? `${majorityWith(othersThan(node))}${node === cluster.leader ? " Another member takes the lead first." : ""}`
      : `${node.name} has no vote, so the majority stays as it is.`,
    command: node => clientCommand(`members remove ${quoted(node.id)}`),
    send: (node, index) => post("/api/v1/members", {change: "remove", id: node.id, index})
  }
};

async function open(change, name) {
  const node = cluster.nodes.find(one => one.name === name);
  write(byId("change-title"), change.title(node));
  write(byId("change-effect"), change.effect(node));
  write(byId("change-command"), change.command(node));
  write(byId("change-result"), "");
  write(byId("change-yes"), change.label);
  byId("change-yes").disabled = false;
  byId("change-yes").classList.toggle("danger", change === CHANGES.remove);
  const current = pending = {change, node};
  dialog.showModal();
  // The change is refused if another operator has changed the members since then.
  await call("/api/v1/members").then(members => { current.index = members.index; }, () => {});
}

byId("change-no").addEventListener("click", () => dialog.close());
byId("change-yes").addEventListener("click", async event => {
  // The second click of a double click may only have met this button by chance.
  if (event.detail > 1) {
    return;
  }
  const {change, node, index} = pending;
  const result = byId("change-result");
  byId("change-yes").disabled = true;
  write(result, "Under way …");
  try {
    await change.send(node, index);
    dialog.close();
  } catch (problem) {
    write(result, explain(problem));
    byId("change-yes").disabled = false;
  }
});

export function showMembers(latest) {
  cluster = latest;
  const asked = dialog.open && cluster.nodes.find(node => node.name === pending.node.name);
  if (asked && !byId("change-yes").disabled) {
    write(byId("change-effect"), pending.change.effect(asked));
  }
  sync(byId("member-rows"), cluster.nodes, node => node.name, createRow, updateRow);
}

function createRow({name}) {
  const buttons = Object.values(CHANGES).map(change =>
    html("button", {type: "button", onclick: () => open(change, name)}, change.label,
      html("span", {class: "unseen"}, ` ${name}`)));
  return html("tr", {}, html("th", {scope: "row"}, html("span"), html("small"), html("small")),
    html("td"), html("td"), html("td", {class: "number"}), html("td", {class: "actions"}, ...buttons));
}

function updateRow(row, node) {
  const [name, kind, role, log, actions] = row.children;
  write(name.firstChild, node.name);
  write(name.children[1], node.url && node.url !== node.name ? node.url : "");
  write(name.lastChild, node.knowsVersion ? `version ${node.versionInForce} in force, knows ${node.knowsVersion}` : "");
  write(kind, node.kind);
  write(role, roleOf(node));
  write(log, roleOf(node) === "unreachable" ? "" : number(node.lastIndex));
  Object.values(CHANGES).forEach((change, position) => set(actions.children[position], "hidden", !change.isOffered(node)));
}
