/* Gives a step of the tour what it needs, whatever the user has broken: three voters at least, which all follow one leader. */

import {call, post} from "./api.js";
import {isAnswering} from "./cluster.js";

/**
 * @typedef {object} Member what the feed says about a member
 * @property {string} id
 * @property {string} name
 * @property {string} kind
 * @property {number} term
 * @property {number} heardAt
 * @property {string} [leader] the name of the one that it follows
 *
 * @typedef {{nodes: Member[], voters: Member[], leader?: Member}} Cluster
 * @typedef {{name: string, state: string, member: boolean}} Process
 *
 * @typedef {object} Tour
 * @property {{state: {nodes: Process[], inMemory: boolean}, act: (action: string, nodes?: string[]) => Promise<void>}} hands
 * @property {{time: number, cluster: Cluster, until: <T>(find: (cluster: Cluster) => T | false | undefined, what: string) => Promise<T>}} observer
 * @property {(words: string) => void} say
 */

const NAMES = ["A", "B", "C", "D", "E"];
const MIN_VOTERS = 3;

export const ATTEMPTS = 5;

/**
 * The header with which the demo passes a request to one node.
 * @param {string} name
 */
export const at = name => ({"Demo-Node": name});

/**
 * Sends a request to the leader, and repeats it after the next news, because leaders may change meanwhile.
 * @template T
 * @param {Tour["observer"]} observer
 * @param {(leader: Member) => Promise<T>} send
 */
export async function atLeader(observer, send) {
  for (let attempt = 1, since = 0; ; attempt++, since = observer.time) {
    const leader = await observer.until(cluster => cluster.leader && cluster.leader.heardAt > since && cluster.leader, "to find a leader");
    try {
      return await send(leader);
    } catch (problem) {
      if (attempt === ATTEMPTS) {
        throw problem;
      }
    }
  }
}

/**
 * @param {Tour} tour
 * @param {{change: string, id: string, url?: string}} change
 */
const changeMembers = ({observer}, change) => atLeader(observer, leader => post("/api/v1/members", change, at(leader.name)));

/**
 * The nodes that have lost their data with their process.
 * @param {Tour} tour
 */
const lostNodes = ({hands: {state}}) => state.nodes.filter(node => state.inMemory && node.state === "killed").map(node => node.name);

const tooManyLost = () => new Error("Too many nodes have lost their data, which was in memory. Start the demo again, best without --in-memory.");

/** @param {Tour} tour */
export async function repair(tour) {
  const {hands, observer} = tour;
  await hands.act("heal");
  const members = hands.state.nodes.filter(node => node.member).map(node => node.name);
  const lost = lostNodes(tour).filter(name => members.includes(name));
  if (2 * lost.length >= members.length) {
    throw tooManyLost();
  }
  for (const name of members.filter(one => !lost.includes(one))) {
    await revive(tour, name);
  }
  for (const name of lost) {
    await settle(tour, lost);
    await changeMembers(tour, {change: "remove", id: name});
  }
  await settle(tour);
  while (observer.cluster.voters.length < MIN_VOTERS) {
    if (!await addVoter(tour)) {
      throw tooManyLost();
    }
  }
}

/**
 * @param {Tour} tour
 * @param {string} name
 */
async function revive({hands, say}, name) {
  const state = hands.state.nodes.find(node => node.name === name)?.state;
  if (state !== "running") {
    say(`${name} ${state === "paused" ? "resumes" : "starts"}…`);
    await hands.act(state === "paused" ? "resume" : "start", [name]);
  }
}

/**
 * Only later news counts, because the last state of a node may be from before a fault.
 * @param {Tour} tour
 * @param {string[]} except the members that will never follow
 */
function settle({observer}, except = []) {
  const since = observer.time;
  return observer.until(({nodes, leader}) => leader
    && nodes.filter(node => !except.includes(node.name))
      .every(node => node.heardAt > since && isAnswering(node) && node.term === leader.term && node.leader === leader.name),
  "until all members follow one leader");
}

/**
 * Resolves with the name of the new voter; with undefined if no node is left.
 * @param {Tour} tour
 */
export async function addVoter(tour) {
  const {observer, say} = tour;
  const {nodes, voters} = observer.cluster;
  const name = NAMES.find(one => !lostNodes(tour).includes(one) && !voters.some(voter => voter.name === one));
  if (!name) {
    return undefined;
  }
  const member = nodes.find(node => node.name === name);
  if (member?.kind === "learner") {
    await changeMembers(tour, {change: "promote", id: member.id});
  } else if (!member) {
    await revive(tour, name);
    say(`${name} joins, and gets the log…`);
    await readmit(tour, name);
  }
  await observer.until(cluster => cluster.voters.some(voter => voter.name === name), `until ${name} votes`);
  await settle(tour);
  return name;
}

/**
 * A new node joins by itself, but one that was removed must be added.
 * @param {Tour} tour
 * @param {string} name
 */
async function readmit(tour, name) {
  const {id, url, lastLogIndex} = await call("/api/v1/status", {headers: at(name)});
  /** @type {{members: {id: string}[]}} */
  const {members} = await atLeader(tour.observer, leader => call("/api/v1/members", {headers: at(leader.name)}));
  if (lastLogIndex > 0 && !members.some(member => member.id === id)) {
    await changeMembers(tour, {change: "add", id, url});
  }
}
