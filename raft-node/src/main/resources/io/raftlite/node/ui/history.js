/* Remembers ten minutes of what the feed said, so that the page can show any moment of them. */

const SPAN = 600_000;
const SHORTEST = 30_000;
const STEP = 250;
const MOST_EVENTS = 2000;

const looksAlike = (one, other) => ["role", "term", "leader", "reachable"].every(part => one[part] === other[part]);

/* The events that say what their node became; the others may be about another node. */
const OF_ROLES = ["election", "leader", "follower", "restart", "stop"];

/* The events whose text begins with the name of the member that became reachable or unreachable. */
const OF_MEMBERS = ["unreachable", "reachable"];

const keyOf = event => `${event.time} ${event.node} ${event.kind} ${event.text}`;

/* The position after the last item that is not later than the time. */
function after(items, time) {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (items[middle].time <= time) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

export class History {
  newest = 0;
  events = [];
  #first = Infinity;
  #states = new Map();
  #flows = [];
  #stages = [];
  #verdicts = [];
  #known = new Set();

  add({time, nodes = [], events = [], messages = [], verdict}) {
    this.newest = Math.max(this.newest, time);
    this.#first = Math.min(this.#first, time);
    nodes.forEach(state => this.#addState(time, state));
    if (messages.length > 0) {
      this.#flows.push({time, messages});
    }
    events.forEach(event => this.#addEvent(event));
    if (verdict) {
      this.#verdicts.push({time, verdict});
    }
    this.#forget();
  }

  /* Forgets all but the time. */
  clear() {
    this.events = [];
    this.#flows = [];
    this.#verdicts = [];
    this.#states.clear();
    this.#known.clear();
  }

  /* The start of the timeline: the first event, so that a young cluster's few minutes fill its width. */
  get oldest() {
    const first = Math.min(this.#first, this.events[0]?.time ?? Infinity, this.newest - SHORTEST);
    return Math.max(first, this.newest - SPAN);
  }

  #addState(time, state) {
    // The leader names a member that has never responded by its id.
    const key = state.id ?? state.node;
    const states = this.#states.get(key) ?? [];
    this.#states.set(key, states);
    const [before, last] = states.slice(-2);
    const isClose = last && time - before.time < STEP && looksAlike(before.state, last.state);
    if (isClose && looksAlike(last.state, state)) {
      states.pop();
    }
    states.push({time, state});
  }

  /* Records the faults that the demo has injected into nodes and links, as of now. */
  addStage(stage) {
    this.#stages.push({time: this.newest || Date.now(), stage});
    if (this.#stages.length > MOST_EVENTS) {
      this.#stages.shift();
    }
  }

  stageAt(time) {
    return this.#stages[after(this.#stages, time) - 1]?.stage;
  }

  /* What the node said about the health of the cluster at that time; undefined before the page was open. */
  verdictAt(time) {
    return this.#verdicts[after(this.#verdicts, time) - 1]?.verdict;
  }

  /* Adds an event unless it is known: the feed repeats its events after a reconnect. */
  #addEvent(event) {
    const key = keyOf(event);
    if (!this.#known.has(key)) {
      this.#known.add(key);
      this.events.splice(after(this.events, event.time), 0, event);
    }
  }

  /* Drops what is older than ten minutes, but keeps the election of the leader at that time. */
  #forget() {
    const horizon = this.newest - SPAN;
    const surplus = Math.max(after(this.events, horizon), this.events.length - MOST_EVENTS);
    const first = this.events.slice(0, surplus).findLast(event => event.kind === "leader");
    if (surplus > (first ? 1 : 0)) {
      this.events.splice(0, surplus, ...(first ? [first] : [])).filter(event => event !== first)
        .forEach(event => this.#known.delete(keyOf(event)));
    }
    if (this.#flows.length > 0 && this.#flows[0].time < horizon - 5000) {
      this.#flows.splice(0, after(this.#flows, horizon));
      this.#verdicts.splice(0, after(this.#verdicts, horizon) - 1);
      this.#states.forEach(states => states.splice(0, after(states, horizon) - 1));
    }
  }

  /* The state of each node at a time. For a time before the page was opened, it is derived from the events. */
  at(time) {
    return [...this.#states.values()].map(states => {
      const position = after(states, time);
      return position > 0 ? states[position - 1] : {time, state: this.#fromEvents(states[states.length - 1].state, time)};
    });
  }

  #fromEvents({node, id, url, members: later}, time) {
    const position = after(this.events, time);
    const past = this.events.slice(0, position);
    const leader = past.findLast(event => event.kind === "leader");
    const own = past.findLast(event => event.node === node && OF_ROLES.includes(event.kind));
    const heard = past.findLast(event => OF_MEMBERS.includes(event.kind) && event.text.startsWith(`${node} `));
    const role = leader?.node === node ? "leader" : own?.kind === "election" ? "candidate" : "follower";
    const last = heard && !(own?.time > heard.time) ? heard : own;
    const reachable = last?.kind !== "stop" && last?.kind !== "unreachable";
    const added = this.events.slice(position).filter(event => event.kind === "membership").map(event => event.text);
    const members = later?.filter(({name}) => !added.some(text => text.includes(`added ${name} (`)));
    return {node, id, url, members, role, reachable, term: Math.max(leader?.term ?? 0, own?.term ?? 0) || undefined};
  }

  flows(from, to) {
    return this.#flows.slice(after(this.#flows, from), after(this.#flows, to));
  }

  /* What the leaders measured, in order of time. */
  reports() {
    return [...this.#states.values()].flat()
      .filter(({state}) => state.role === "leader" && state.reachable !== false)
      .sort((one, other) => one.time - other.time);
  }
}
