/* Shows what the node says about the health of the cluster, which is what raft-client says. */

import {clientCommand} from "./commands.js";
import {plural} from "./words.js";

const LEVELS = {healthy: "good", degraded: "warn", unavailable: "bad"};

export const CONNECTING = {
  level: "wait", title: "Connecting to the cluster", text: "The first answer takes about a second."
};

/* The verdict while the page has lost its node. */
export const LOST = {level: "wait", title: "No news from the cluster", text: "Whatever you see is how it was last."};

export const LOCKED = {level: "wait", title: "No access to the cluster", text: ""};

export function shown({health, tolerates, text}) {
  const failures = tolerates === 0 ? "no failure" : plural(tolerates, "failure");
  return {
    level: LEVELS[health],
    title: health === "unavailable" ? "Takes no commands"
      : `${health === "healthy" ? "Healthy" : "Degraded"}, tolerates ${failures}`,
    text: text.replace(`${health}: `, ""),
    command: health === "healthy" ? undefined : clientCommand("doctor")
  };
}

/* A verdict from the number of responding nodes, for times before the page was opened. */
export const unjudged = ({answering, voters}) =>
  ({level: "wait", title: `${answering} of ${plural(voters.length, "voter")} answered`, text: ""});
