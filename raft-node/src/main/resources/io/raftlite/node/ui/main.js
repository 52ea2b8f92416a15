/* Connects the feed, the history and the views of the page. */

import {call, group} from "./api.js";
import {showCharts} from "./charts.js";
import {clusterOf} from "./cluster.js";
import {findPrograms} from "./commands.js";
import {byId, copy, set, write} from "./dom.js";
import {showEvents} from "./events.js";
import {Feed} from "./feed.js";
import {Gone} from "./gone.js";
import {History} from "./history.js";
import {showLogs} from "./logs.js";
import {showMembers} from "./members.js";
import {Player} from "./player.js";
import {Ring} from "./ring.js";
import {hasDraft, useMachine} from "./submit.js";
import {Timeline} from "./timeline.js";
import {lacksToken, tokens} from "./token.js";
import {CONNECTING, LOCKED, LOST, shown as judged, unjudged} from "./verdict.js";
import {UNKNOWN, millis, number, shortName, timeOfDay} from "./words.js";

/* Text and tables change four times a second at most, so that they can be read; charts once a second. */
const REFRESH = 250;
const REFRESH_CHARTS = 1000;

const feed = new Feed();
const history = new History();
const player = new Player();
const ring = new Ring(byId("ring"));
const timeline = new Timeline(player, history);
const gone = new Gone(hasDraft);

let cluster = clusterOf([]);
const shown = {frame: 0, words: 0, charts: 0, time: 0};

feed.addEventListener("message", ({detail}) => {
  history.add(detail);
  player.hear(history);
});
feed.addEventListener("open", () => {
  gone.open();
  findMachine();
});
feed.addEventListener("lost", ({detail}) => gone.lose(detail));
tokens.addEventListener("change", () => {
  history.clear();
  player.goLive();
});
player.addEventListener("change", () => { shown.words = shown.charts = 0; });

function frame(now) {
  player.advance(now - shown.frame);
  shown.frame = now;
  if (now - shown.words > REFRESH) {
    shown.words = now;
    showWords();
  }
  if (now - shown.charts > REFRESH_CHARTS && history.newest > 0) {
    shown.charts = now;
    showCharts(history, player);
  }
  const isNext = player.time > shown.time && player.time - shown.time < 1500;
  ring.animate(player.time, player.rate, isNext ? history.flows(shown.time, player.time) : [], cluster.nodes);
  shown.time = player.time;
  requestAnimationFrame(frame);
}

function showWords() {
  cluster = clusterOf(history.at(player.time));
  const known = history.verdictAt(player.time);
  const verdict = lacksToken() ? LOCKED : player.isLive && gone.isGone ? LOST : known ? judged(known)
    : player.isLive ? CONNECTING : unjudged(cluster);
  // Advice about the past would be wrong now.
  const {text, command} = player.isLive ? verdict : {text: "This is how it was at that moment."};
  set(byId("verdict"), "class", verdict.level);
  write(byId("verdict-title"), verdict.title);
  write(byId("verdict-text"), text);
  write(byId("verdict-command"), command ?? "");
  byId("remedy").hidden = !command;
  announce(player.isLive ? verdict.title : `At ${timeOfDay(player.time)}: ${verdict.title}`);
  const {leader, term} = cluster;
  write(byId("leader"), leader ? shortName(leader.name) : term ? "none" : UNKNOWN);
  write(byId("term"), number(term));
  write(byId("rate"), number(leader?.commitsPerSecond));
  write(byId("p50"), millis(leader?.p50Millis));
  write(byId("p99"), millis(leader?.p99Millis));
  ring.update(cluster, history.stageAt(player.time));
  showLogs(cluster);
  showEvents(history, player);
  showMembers(cluster);
  timeline.update();
  if (lacksToken()) {
    // The node has ended the feed, but it answers.
    gone.open();
  } else if (gone.isGone) {
    gone.update(clusterOf(history.at(history.newest)));
  }
}

/* Announces a change to screen readers, once, through the ARIA live region. */
function announce(title) {
  const leader = cluster.leader ? ` ${cluster.leader.name} leads term ${cluster.term}.` : "";
  write(byId("announcement"), `${title}.${leader}`);
  document.title = [title, group, "Raft Lite"].filter(Boolean).join(" · ");
}

async function findMachine() {
  const {paths} = await call("/openapi.json").catch(() => ({}));
  if (paths) {
    const isStore = "/api/v1/kv" in paths;
    useMachine(isStore);
    byId("pages").hidden = !isStore;
  }
}

/* Loads the demo's controls if the page is served by the demo. */
async function startDemo() {
  gone.isAtHome = await findPrograms();
  if (gone.isAtHome && !group) {
    const demo = await import("./demo.js");
    ring.enable();
    byId("demo").hidden = false;
    demo.start({container: byId("demo"), ring, feed, history});
    // A user who injects a fault wants to see its effect, so leave the replay.
    byId("demo").addEventListener("click", () => player.goLive());
    ring.addEventListener("link", () => player.goLive());
  }
}

byId("copy-remedy").addEventListener("click", event => copy(byId("verdict-command").textContent, event.currentTarget));
write(byId("address"), location.host);
write(byId("group"), group ?? "");
byId("trail").hidden = !group;
requestAnimationFrame(frame);
feed.run();
startDemo();
