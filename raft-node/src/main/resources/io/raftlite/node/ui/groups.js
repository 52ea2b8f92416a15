/* The page of a cluster with groups: polls the overview, and shows the verdict, the nodes and the matrix. */

import {Problem, call, replaceToken} from "./api.js";
import {findPrograms} from "./commands.js";
import {byId, copy, html, set, sync, write} from "./dom.js";
import {Gone} from "./gone.js";
import {showMatrix} from "./matrix.js";
import {judge, verdictOf} from "./overview.js";
import {lacksToken, tokens} from "./token.js";
import {CONNECTING, LOCKED, LOST} from "./verdict.js";
import {number, plural, size} from "./words.js";

/* Every node lists all its groups for an overview, so a large cluster is asked less often. */
const PAUSE = 2000;
const PAUSE_PER_GROUP = 5;
const TIMEOUT = 15_000;

const gone = new Gone();
let cluster = {nodes: [], groups: []};
let self;

function showVerdict({level, title, text, command}) {
  set(byId("verdict"), "class", level);
  write(byId("verdict-title"), title);
  write(byId("verdict-text"), text);
  write(byId("verdict-command"), command ?? "");
  byId("remedy").hidden = !command;
  write(byId("announcement"), title);
  document.title = `${title} · Raft Lite`;
}

function showFigures({nodes, groups}) {
  const share = (items, test) => `${number(items.filter(test).length)} of ${number(items.length)}`;
  write(byId("available"), share(groups, group => group.level !== "bad"));
  write(byId("up"), share(nodes, node => node.up));
  write(byId("moving"), number(groups.filter(group => group.move).length));
}

function fillNode(item, node) {
  const [name, state, load, disk] = item.children;
  set(item, "class", node.up && !node.needsRepair ? null : "bad");
  write(name, node.name);
  write(state, node.needsRepair ? "needs a repair" : !node.up ? "down" : node.drained ? "drained" : node.standby ? "standby" : "up");
  write(load, `${plural(node.groups, "group")}, leads ${number(node.leads)}`);
  write(disk, typeof node.freeBytes === "number" ? `${size(node.bytes)} used, ${size(node.freeBytes)} free` : "");
}

function showZones({nodes}) {
  sync(byId("zones"), [...new Set(nodes.map(node => node.zone))], zone => zone,
    zone => html("div", {}, html("h3", {}, zone ? `Zone ${zone}` : "No zone"), html("ul")),
    (element, zone) => sync(element.lastChild, nodes.filter(node => node.zone === zone), node => node.id,
      () => html("li", {}, html("strong"), html("span"), html("small"), html("small")), fillNode));
}

function show(latest) {
  cluster = latest;
  showFigures(cluster);
  showZones(cluster);
  showMatrix(cluster);
}

async function readCluster() {
  self ??= (await call("/groups", {timeout: TIMEOUT})).id;
  const overview = await call("/api/v1/overview", {timeout: TIMEOUT});
  // A node that has joined calls itself by its address, and has another id in the cluster.
  return {...judge(overview), self: overview.nodes.find(node => [node.id, node.url].includes(self))?.id};
}

const unavailable = ({groups}) => groups.filter(group => group.level === "bad").length;

async function refresh() {
  try {
    const first = await readCluster();
    // One late status can look like a lost quorum, so a second look must confirm such news.
    show(unavailable(first) > unavailable(cluster) ? await readCluster() : first);
    gone.open();
    showVerdict(verdictOf(cluster));
  } catch (failure) {
    if (failure.status === 403) {
      replaceToken(failure);
    }
    showVerdict(lacksToken() ? LOCKED : LOST);
    if (!lacksToken()) {
      gone.lose(failure instanceof Problem ? failure : undefined);
      gone.update({nodes: cluster.nodes.map(node => ({...node, reachable: node.up}))});
    }
  }
}

async function poll() {
  if (!document.hidden && !lacksToken()) {
    await refresh();
  }
  setTimeout(poll, PAUSE + PAUSE_PER_GROUP * cluster.groups.length);
}

byId("copy-remedy").addEventListener("click", event => copy(byId("verdict-command").textContent, event.currentTarget));
write(byId("address"), location.host);
// The page of the demo keeps working when nodes die.
findPrograms().then(isDemo => { gone.isAtHome = isDemo; });
tokens.addEventListener("change", () => {
  show({nodes: [], groups: []});
  showVerdict(CONNECTING);
  refresh();
});
poll();
