/* Combines the states that the nodes report into one view of the cluster. Any field of a state may be missing. */

const VOTING = ["voter", "leaving"];

/* A member reports every second. One that was removed reports no more, and its last state must not count for ever. */
const MAX_SILENCE = 10_000;

const isUp = node => node.reachable !== false && node.role !== "stopped";

/* Whether a node runs, but does not respond to the leader: the network between them is cut, or the node hangs. */
const isCutOff = node => isUp(node) && node.peer?.reachable === false;

export const isAnswering = node => isUp(node) && !isCutOff(node);

/* Builds the view of the cluster from node states, each with the time at which it was received. */
export function clusterOf(heard) {
  const newest = Math.max(...heard.map(({time}) => time));
  const states = heard.map(({time, state}) => ({...state, heardAt: time, ...newest - time > MAX_SILENCE && {reachable: false}}));
  const latest = states.filter(isUp).sort((one, other) => (other.term ?? 0) - (one.term ?? 0));
  const leader = latest.find(state => state.role === "leader");
  const members = (leader?.members ? leader : latest.find(state => state.members) ?? states[0])?.members
    ?? states.map(({node, id, url}) => ({id, name: node, url, kind: "voter"}));
  const nodes = members
    .map(member => {
      const state = states.find(one => one.id === member.id || one.node === member.name);
      const name = state?.node ?? member.name ?? member.id;
      const peer = leader?.peers?.find(one => one.id === member.id || one.id === name);
      return {role: state ? undefined : "unknown", ...state, ...member, name, kind: member.kind ?? "voter", peer};
    })
    .sort((one, other) => one.name.localeCompare(other.name, "en", {numeric: true}));
  const voters = nodes.filter(node => VOTING.includes(node.kind));
  return {
    nodes,
    voters,
    leader: nodes.find(node => leader && node.id === leader.id),
    term: latest[0]?.term,
    answering: voters.filter(isAnswering).length
  };
}

export const majorityOf = voters => Math.floor(voters / 2) + 1;

/* The role to display for a node, which also covers nodes that are down. */
export const roleOf = node => isUp(node) ? node.role ?? "follower" : "unreachable";

/* The term of an entry in a node's log: `terms` has the first index of each run of entries with one term. */
export const termAt = ({terms = []}, index) => terms.findLast(([first]) => first <= index)?.[1];

/* The first index at which a node has another entry than the leader; undefined if there is none. */
export function conflictOf(node, leader) {
  const last = Math.min(node.lastIndex, leader?.lastIndex);
  // Logs that differ at one index differ at all later ones, so only the starts of runs need a look.
  const starts = [node.commitIndex + 1, ...[node, leader].flatMap(one => one?.terms?.map(([first]) => first) ?? [])];
  return starts.sort((one, other) => one - other)
    .find(index => index > node.commitIndex && index <= last && termAt(node, index) < termAt(leader, index));
}
