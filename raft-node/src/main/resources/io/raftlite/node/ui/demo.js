/* The controls of "raft-node demo": they kill and pause nodes, and cut the network between them. */

import {call, post} from "./api.js";
import {demoCommand, usePrograms} from "./commands.js";
import {copy, html, set, sync, write} from "./dom.js";
import {startTour} from "./tour.js";

const REFRESH = 2000;

/* What the buttons do, in the words of the commands: [label, action, value, name of the value]. */
const FOR_NODE = {
  running: [["Kill", "kill"], ["Pause", "pause"], ["Partition", "partition"]],
  paused: [["Resume", "resume"], ["Kill", "kill"]],
  killed: [["Start", "start"]]
};
const FOR_LINK = [["Cut", "cut"], ["Delay 200 ms", "delay", 200, "millis"], ["Lose 20 %", "drop", 20, "percent"]];
const FOR_ALL = [["Slow motion", "slow-motion", 10, "factor"], ["Heal the network", "heal"]];

/* Sends actions such as kill or pause to the demo, and shows its state afterwards. Event: "pressed", if the user acts. */
class DemoActions extends EventTarget {
  #history;
  #chosen = [];
  #state = {nodes: [], links: []};
  #target = html("select", {"aria-label": "Node or link", onchange: () => this.#choose(this.#target.value.split(" "))});
  #own = html("span", {class: "choices"});
  #command = html("code");
  #report = html("p", {class: "note", role: "status"},
    "Choose a node in the ring. Click a line to cut it, or draw one between two nodes.");
  #copy = html("button", {type: "button", onclick: () => copy(this.#command.textContent, this.#copy)}, "Copy");
  #terminal = html("p", {class: "command", hidden: true}, this.#command, this.#copy);

  constructor(container, ring, history) {
    super();
    this.#history = history;
    container.append(html("div", {class: "hands"},
      html("h2", {}, "Break it"),
      this.#report,
      html("div", {class: "bar"}, this.#target, this.#own),
      html("div", {class: "bar"}, ...FOR_ALL.map(button => this.#button(button, []))),
      this.#terminal));
    ring.addEventListener("node", ({detail}) => this.#choose([detail.name]));
    ring.addEventListener("link", ({detail}) => this.#toggle([detail.a, detail.b].sort()));
    this.refresh();
    setInterval(() => this.refresh(), REFRESH);
  }

  get state() {
    return this.#state;
  }

  async refresh() {
    await call("/demo/state").then(state => this.#take(state), () => {});
  }

  /* Executes one action of the demo; throws its error if that fails. */
  async act(action, nodes = [], value = {}) {
    const target = nodes.length === 2 ? {from: nodes[0], to: nodes[1]} : nodes.length === 1 ? {node: nodes[0]} : {};
    this.#take(await post(`/demo/${action}`, {...target, ...value}));
  }

  #take(state) {
    usePrograms(state.commands);
    this.#show(state);
  }

  async #press([label, action, number, name], nodes) {
    this.dispatchEvent(new Event("pressed"));
    this.#terminal.hidden = false;
    write(this.#command, demoCommand([action, number, ...nodes].filter(word => word !== undefined).join(" ")));
    try {
      await this.act(action, nodes, name ? {[name]: number} : {});
      write(this.#report, `Done: ${[label, nodes.join(" – ")].join(" ").trim()}.`);
    } catch (problem) {
      write(this.#report, problem.message);
    }
  }

  /* Cuts the link between two nodes, or repairs it if it is cut. */
  #toggle(nodes) {
    this.#choose(nodes);
    this.#press(this.#linkOf(nodes)?.state === "ok" ? ["Cut", "cut"] : ["Heal", "heal"], nodes);
  }

  #linkOf([a, b]) {
    return this.#state.links.find(link => [link.from, link.to].sort().join() === [a, b].sort().join());
  }

  #choose(nodes) {
    this.#chosen = nodes;
    this.#show(this.#state);
  }

  #show(state) {
    this.#state = state;
    this.#history.addStage(state);
    const {nodes, links} = state;
    this.#offer([
      ...nodes.map(({name, member}) => [name, `Node ${name}${member ? "" : ", no member"}`]),
      ...links.map(({from, to}) => [`${from} ${to}`, `Link ${from} – ${to}`])
    ]);
    const node = nodes.find(one => one.name === this.#chosen[0]);
    const own = this.#chosen.length === 2 ? this.#forLink() : FOR_NODE[node?.state] ?? [];
    const shown = JSON.stringify([own, this.#chosen]);
    if (this.#own.dataset.shown !== shown) {
      this.#own.dataset.shown = shown;
      const hadFocus = this.#own.contains(document.activeElement);
      this.#own.replaceChildren(...own.map(button => this.#button(button, this.#chosen)));
      if (hadFocus) {
        this.#own.firstChild?.focus();
      }
    }
  }

  #button(button, nodes) {
    // The second click of a double click would meet another button.
    return html("button", {type: "button", onclick: event => event.detail > 1 || this.#press(button, nodes)}, button[0]);
  }

  #forLink() {
    return this.#linkOf(this.#chosen)?.state === "ok" ? FOR_LINK : [...FOR_LINK, ["Heal", "heal"]];
  }

  #offer(targets) {
    sync(this.#target, targets, ([value]) => value, ([value]) => html("option", {value}), (option, [, text]) => write(option, text));
    if (targets.length > 0 && !targets.some(([value]) => value === this.#chosen.join(" "))) {
      this.#chosen = [targets[0][0]];
    }
    this.#target.value = this.#chosen.join(" ");
  }
}

export function start({container, ring, feed, history}) {
  document.head.append(html("link", {rel: "stylesheet", href: "ui/demo.css"}));
  set(container, "aria-label", "Demo");
  const tour = html("div", {class: "tour"});
  container.append(tour);
  startTour(tour, new DemoActions(container, ring, history), feed, history);
}
