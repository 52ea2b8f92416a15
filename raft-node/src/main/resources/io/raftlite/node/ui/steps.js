/*
 * The steps of the tour. Each repairs the cluster, acts on it, and waits until the feed shows the effect. Its outcome is in the
 * past tense, because it stays on the page whatever happens next.
 */

import {post} from "./api.js";
import {conflictOf, termAt} from "./cluster.js";
import {addVoter, at, atLeader, ATTEMPTS, repair} from "./repair.js";
import {list} from "./words.js";

/* So many values of this size are more than the megabyte of log that a node of the demo keeps beside a snapshot. */
const LARGE_VALUES = 5;
const LARGE_VALUE = "x".repeat(300_000);

const namesOf = nodes => list(nodes.map(node => node.name));

async function repairedLeader(tour) {
  await repair(tour);
  return tour.observer.cluster.leader;
}

const nextLeader = (observer, {name, term}) =>
  observer.until(({leader}) => leader?.term > term && leader.name !== name && leader, "to elect another leader");

const set = (value, leader) => post("/submit?forward=false", {command: `SET tour=${value}`}, at(leader.name));

/* It does no harm to set a value twice. */
const commit = (observer, value) => atLeader(observer, leader => set(value, leader));

/* Waits until all members have an entry, and know that it is committed. The one that is `named` must still be among them. */
async function everywhere(observer, index, named) {
  const members = await observer.until(({nodes}) => nodes.every(node => node.commitIndex >= index) && nodes, "until all nodes have the entry");
  if (named && !members.some(node => node.name === named)) {
    throw new Error(`${named} was removed meanwhile. Try this step again.`);
  }
  return members;
}

async function transfer(tour) {
  await repair(tour);
  const old = await atLeader(tour.observer, leader => post("/api/v1/transfer", {}, at(leader.name)).then(() => leader));
  const leader = await nextLeader(tour.observer, old);
  return `${leader.name} began term ${leader.term}, and won its election. A term has one leader at most.`;
}

async function replicate(tour) {
  await repair(tour);
  const {index, term} = await commit(tour.observer, Date.now());
  const nodes = await everywhere(tour.observer, index);
  return `Entry ${index} of term ${term} reached the logs of ${namesOf(nodes)}, and was committed.`;
}

async function loseLeader(tour) {
  const {hands, observer, say} = tour;
  const old = await repairedLeader(tour);
  // A node that has its data in memory could not come back from a kill.
  const {inMemory} = hands.state;
  await hands.act(inMemory ? "pause" : "kill", [old.name]);
  say(`${old.name} is ${inMemory ? "paused" : "dead"}. The others wait for its heartbeats…`);
  const leader = await nextLeader(observer, old);
  say(`${leader.name} leads term ${leader.term}. Now ${old.name} comes back…`);
  const {index} = await commit(observer, "without-you");
  await hands.act(inMemory ? "resume" : "start", [old.name]);
  await everywhere(observer, index, old.name);
  return `${leader.name} took over in term ${leader.term}. ${old.name} came back, and got all that it had missed.`
    + (inMemory ? " It was only paused, because its data is in memory." : "");
}

/* Provokes a split vote. The vote requests must cross in flight, which takes luck, so it tries several times. */
async function splitVote(tour) {
  const {hands, observer, say} = tour;
  for (let attempt = 1; attempt <= 2 * ATTEMPTS; attempt++) {
    const old = await repairedLeader(tour);
    observer.forgetElections();
    say(`Attempt ${attempt}: the messages are slow, and the leader ${old.name} is paused…`);
    await hands.act("delay", [], {millis: 250});
    await hands.act("pause", [old.name]);
    await observer.until(({leader}) => observer.splitAfter(old.term) ?? leader?.term > old.term, "until somebody stands for election");
    await hands.act("heal");
    const leader = await nextLeader(observer, old);
    await hands.act("resume", [old.name]);
    const [term, nodes] = observer.splitAfter(old.term) ?? [];
    if (term < leader.term) {
      return `In term ${term}, ${list([...nodes].sort())} voted for themselves, and nobody had a majority. After new random times, ${leader.name} won term ${leader.term}.`;
    }
  }
  throw new Error("One node was always faster: random timeouts do their work. Try again.");
}

/* Returns a member whose log has an entry where the leader has committed another. */
function staleEntryOf({nodes, leader}) {
  return nodes.map(node => ({node, index: conflictOf(node, leader)}))
    .filter(({index}) => index <= leader?.commitIndex)
    .map(({node, index}) => ({name: node.name, index, term: termAt(node, index), leader}))[0];
}

/* Gives a leader that is cut off a command. It notices the cut within a second, so the command may be too late. */
async function strandEntry(tour) {
  const {hands, observer, say} = tour;
  for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
    const old = await repairedLeader(tour);
    await hands.act("partition", [old.name]);
    set("minority", old).catch(() => {});
    say(`${old.name} hears nobody. It takes a command, but cannot commit it without a majority…`);
    await nextLeader(observer, old);
    const {index} = await commit(observer, "majority");
    const stale = staleEntryOf(await observer.until(cluster => cluster.leader?.commitIndex >= index && termAt(cluster.leader, index) > old.term
      && observer.member(old.name)?.role !== "leader" && cluster, `until ${old.name} gives up`));
    if (stale?.name === old.name) {
      return stale;
    }
  }
  throw new Error("The leader always gave up before the command reached it. Try again.");
}

async function partition(tour) {
  const {name, index, term, leader} = await strandEntry(tour);
  return `${name} took entry ${index} in term ${term}, could not commit it, and gave up. ${leader.name} won term ${leader.term}, and committed another entry ${index}.`;
}

async function heal(tour) {
  const {observer} = tour;
  const stale = staleEntryOf(observer.cluster) ?? await strandEntry(tour);
  await repair(tour);
  const {index} = await commit(observer, "healed");
  const nodes = await everywhere(observer, index, stale.name);
  return `${stale.name} replaced its entry ${stale.index} of term ${stale.term} by that of term ${termAt(stale.leader, stale.index)}. All ${nodes.length} nodes had the same log up to entry ${index}.`;
}

async function snapshot(tour) {
  const {observer, say} = tour;
  await repair(tour);
  say("Some large values fill the log…");
  const first = await commit(observer, LARGE_VALUE);
  for (let count = 1; count < LARGE_VALUES; count++) {
    await commit(observer, LARGE_VALUE);
  }
  const {index} = await commit(observer, "snapshot");
  const members = await everywhere(observer, index);
  await Promise.all(members.map(node => post("/api/v1/snapshot", {}, at(node.name))));
  const nodes = await observer.until(cluster => cluster.nodes.every(node => node.snapshotIndex >= index && node.firstIndex > first.index)
    && cluster.nodes, "to write the snapshots");
  const dropped = Math.min(...nodes.map(node => node.firstIndex)) - 1;
  return `${namesOf(nodes)} each wrote a snapshot with entry ${index}, and dropped the entries up to ${dropped}. The logs show those as ▪.`;
}

async function join(tour) {
  await repair(tour);
  const name = await addVoter(tour);
  return name ? `${name} got the log, and then a vote, as one of ${tour.observer.cluster.nodes.length} members.`
    : "No node was left to add: the demo has five.";
}

export const STEPS = [
  {
    title: "Election", paper: "§5.2", button: "Elect another leader", run: transfer,
    text: "One node leads, the others follow. To lead, a node begins a new term and needs the votes of a majority. Here the leader asks a follower to take over."
  },
  {
    title: "Replication", paper: "§5.3", button: "Write a value", run: replicate,
    text: "The leader appends each command to its log, and sends it to the others. Once a majority has it on disk it is committed: it will never be lost."
  },
  {
    title: "A lost leader", paper: "§5.2 and §5.5", button: "Kill the leader", run: loseLeader,
    text: "Followers wait for heartbeats. If there are none for a while, one of them stands for election, and the cluster goes on without the old leader."
  },
  {
    title: "A split vote", paper: "§5.2", button: "Split the vote", run: splitVote,
    text: "If two nodes stand for election at the same time, each votes for itself and nobody may win. They try again after random times, so that one is first."
  },
  {
    title: "A partition", paper: "§5.3", button: "Cut the leader off", run: partition,
    text: "The network breaks, and the leader is on the small side. It still takes a command, but cannot commit it. The large side elects a leader of its own."
  },
  {
    title: "Healing", paper: "§5.3", button: "Heal the network", run: heal,
    text: "The old leader hears of the newer term, and follows. What it could not commit is replaced, until its log is the same as that of the new leader."
  },
  {
    title: "A snapshot", paper: "§7", button: "Write a snapshot", run: snapshot,
    text: "A log cannot grow for ever. A node writes the state of its store to disk, and drops all but the newest entries that led to it. Nodes that are far behind get the snapshot."
  },
  {
    title: "A new member", paper: "§6", button: "Start another node", run: join,
    text: "Members can be added while the cluster works. A new node first gets the log, and then a vote, so that it never delays a majority."
  }
];
