/* The members and what can be done with them. A dialog says first what a change does to the majority. */

import {call, group, post} from "./api.js";
import {majorityOf, roleOf} from "./cluster.js";
import {byId, html, set, sync, write} from "./dom.js";
import {number, plural, quoted} from "./words.js";

const dialog = byId("change");
// The page of a group changes only that group. Without --group, "members remove" would change all of them.
const client = group ? `raft-client --group ${group}` : "raft-client";
let cluster = {nodes: [], voters: []};
let pending = null;

const isVoter = node => node.kind === "voter" || node.kind === "leaving";

function majorityWith(voters) {
  const failures = voters - majorityOf(voters);
  return `The ${group ? "group" : "cluster"} then has ${plural(voters, "voter")} and needs ${majorityOf(voters)} of them, so it tolerates`
    + ` ${failures === 0 ? "no failure" : plural(failures, "failure")}.`;
}

const CHANGES = {
  transfer: {
    label: "Make leader",
    isOffered: node => isVoter(node) && roleOf(node) === "follower",
    title: node => `Make ${node.name} the leader?`,
    effect: () => "The majority stays as it is. Commands wait for some milliseconds, until the new leader leads.",
    command: node => `${client} transfer ${quoted(node.id)}`,
    send: node => post("/api/v1/transfer", {to: node.id})
  },
  promote: {
    label: "Promote",
    isOffered: node => node.kind === "learner",
    title: node => `Let ${node.name} vote?`,
    effect: () => majorityWith(cluster.voters.length + 1),
    command: node => `${client} members promote ${quoted(node.id)}`,
    send: (node, index) => post("/api/v1/members", {change: "promote", id: node.id, index})
  },
  remove: {
    label: "Remove",
    isOffered: node => !isVoter(node) || cluster.voters.length > 1,
    title: node => `Remove ${node.name} from ${group ? `the group ${group}` : "the cluster"}?`,
    effect: node => isVoter(node)
      ? `${majorityWith(cluster.voters.length - 1)}${node === cluster.leader ? " Another member takes the lead first." : ""}`
      : `${node.name} has no vote, so the majority stays as it is.`,
    command: node => `${client} members remove ${quoted(node.id)}`,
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
byId("change-yes").addEventListener("click", async () => {
  const {change, node, index} = pending;
  const result = byId("change-result");
  byId("change-yes").disabled = true;
  write(result, "Under way …");
  try {
    await change.send(node, index);
    dialog.close();
  } catch (problem) {
    write(result, [problem.message, problem.hint].filter(Boolean).join(". "));
    byId("change-yes").disabled = false;
  }
});

export function showMembers(latest) {
  cluster = latest;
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
