/* Ranks and words what GET /api/v1/overview says about the health of the groups. */

import {clientCommand} from "./commands.js";
import {list, number, plural, quoted} from "./words.js";

const CATALOG = "_catalog";
const REPAIRABLE = ["outdated", "refused", "damaged"];
const ARRIVING = ["starting", "no-leader", "lagging"];
const NAMED = 3;

const byName = new Intl.Collator("en", {numeric: true}).compare;
const some = items => list(items.length > NAMED
  ? [...items.slice(0, NAMED).map(item => item.name), `${number(items.length - NAMED)} more`] : items.map(item => item.name));
const failures = (count, what) => count === 0 ? `no ${what}` : plural(count, what);

/* How many zones may fail, if those with the most reliable voters fail first. A node without a zone is its own. */
function zonesTolerated(group, nodes) {
  const votes = new Map();
  for (const replica of group.replicas.filter(one => one.voter && one.reliable)) {
    const zone = nodes.get(replica.node).zone || `node ${replica.node}`;
    votes.set(zone, (votes.get(zone) ?? 0) + 1);
  }
  let spare = group.tolerates;
  return [...votes.values()].sort((one, other) => other - one).filter(count => (spare -= count) >= 0).length;
}

/* A lower rank is worse. */
function condition({tolerates, replicas, move}, isZoneRisk) {
  if (tolerates < 0) return {rank: 0, level: "bad", text: "unavailable: no quorum"};
  if (!replicas.some(replica => replica.state === "leader")) return {rank: 1, level: "bad", text: "unavailable: no leader"};
  const spare = `tolerates ${failures(tolerates, "failure")}`;
  // The target of a move is expected to start and to catch up.
  const isFaulty = ({node, health}) => health !== "ok" && !(node === move?.to && ARRIVING.includes(health));
  if (replicas.some(isFaulty)) return {rank: 2, level: "warn", text: `degraded, ${spare}`};
  if (isZoneRisk) return {rank: 3, level: "warn", text: "one zone can stop it"};
  return move ? {rank: 4, level: "good", text: `moving, ${spare}`} : {rank: 5, level: "good", text: spare};
}

/* Returns the nodes by zone, and the groups with the worst first. */
export function judge(overview) {
  const nodes = new Map(overview.nodes.map(node => [node.id, {...node, groups: 0, leads: 0, bytes: 0}]));
  const hasZones = new Set(overview.nodes.map(node => node.zone).filter(Boolean)).size > 1;
  const groups = overview.groups.map(group => {
    for (const replica of group.replicas) {
      const node = nodes.get(replica.node);
      node.groups++;
      node.leads += replica.state === "leader" ? 1 : 0;
      node.bytes += group.bytes;
      node.needsRepair ||= REPAIRABLE.includes(replica.health);
    }
    const zones = zonesTolerated(group, nodes);
    return {...group, zones, ...condition(group, hasZones && zones === 0 && group.tolerates > 0)};
  });
  return {
    hasZones,
    nodes: [...nodes.values()].sort((one, other) => byName(one.zone, other.zone) || byName(one.name, other.name)),
    groups: groups.sort((one, other) => one.rank - other.rank || one.tolerates - other.tolerates || byName(one.name, other.name))
  };
}

/* The cluster tolerates what its weakest group tolerates. */
export function verdictOf({nodes, groups, hasZones}) {
  const faulty = nodes.filter(node => node.needsRepair);
  const down = nodes.filter(node => !node.up && !node.needsRepair);
  const lost = groups.filter(group => group.level === "bad");
  const causes = [
    ...down.length > 0 ? [`${some(down)} ${down.length === 1 ? "is" : "are"} down.`] : [],
    ...faulty.length > 0 ? [`The data of ${some(faulty)} is lost, old or damaged.`] : []
  ];
  const command = clientCommand("doctor");
  if (groups.length === 0) {
    return {level: "wait", title: "No groups", text: "No node that responds has started a group."};
  }
  if (lost.length > 0) {
    const catalog = lost.some(group => group.name === CATALOG) ? ["No group can be created, moved or deleted."] : [];
    return {
      level: "bad", command,
      title: `${number(lost.length)} of ${plural(groups.length, "group")} ${lost.length === 1 ? "is" : "are"} unavailable`,
      text: [`${some(lost)} ${lost.length === 1 ? "takes" : "take"} no commands.`, ...causes, ...catalog].join(" ")
    };
  }
  const least = field => Math.min(...groups.map(group => group[field]));
  const [spare, zones] = [least("tolerates"), least("zones")];
  const isDegraded = down.length > 0 || groups.some(group => group.rank === 2);
  const limit = spare === 0 ? [`One more failure can stop ${some(groups.filter(group => group.tolerates === 0))}.`]
    : hasZones && zones === 0 ? [`The loss of one zone can stop ${some(groups.filter(group => group.zones === 0))}.`] : [];
  const tolerated = spare === 0 || !hasZones ? failures(spare, "failure")
    : `the loss of ${plural(spare, "node")}${zones === 0 ? ", but of no zone" : ` or ${plural(zones, "zone")}`}`;
  const isWeak = isDegraded || groups.some(group => group.level === "warn");
  return {
    level: isWeak ? "warn" : "good",
    title: `${isDegraded ? "Degraded" : "Healthy"}, tolerates ${tolerated}`,
    text: ["Every group has a leader and a quorum.", ...causes, ...limit].join(" "),
    command: faulty.length > 0 ? clientCommand(`members repair ${quoted(faulty[0].id)}`) : isWeak ? command : undefined
  };
}
