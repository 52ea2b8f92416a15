/* The tour: eight steps through the paper on the live cluster. */

import {html, set, write} from "./dom.js";
import {Observer} from "./observer.js";
import {STEPS} from "./steps.js";

export function startTour(container, hands, feed, history) {
  const observer = new Observer(feed, history);
  const done = new Set();
  let current = 0;
  let isBusy = false;

  const title = html("h2");
  const text = html("p");
  const outcome = html("p", {class: "outcome", role: "status"});
  const button = html("button", {type: "button", class: "main", onclick: () => press()});
  const steps = html("div", {class: "steps", role: "group", "aria-label": "Steps of the tour"},
    ...STEPS.map((step, number) => html("button",
      {type: "button", "aria-label": `Step ${number + 1}: ${step.title}`, title: step.title, onclick: () => go(number)},
      String(number + 1))));
  container.append(title, text, outcome, html("div", {class: "buttons"}, button, steps));
  hands.addEventListener("pressed", () => observer.interrupt(new Error("You have changed the cluster meanwhile. Try this step again.")));

  const isDone = () => outcome.classList.contains("done");
  const isLast = () => current + 1 === STEPS.length;

  function go(number) {
    if (!isBusy) {
      current = number;
      report("", "");
      show();
    }
  }

  function show() {
    const step = STEPS[current];
    title.replaceChildren(step.title, html("small", {}, ` Raft paper, ${step.paper}`));
    write(text, step.text);
    write(button, !isDone() ? step.button : isLast() ? "Begin the tour again" : `Next: ${STEPS[current + 1].title}`);
    button.disabled = isBusy;
    [...steps.children].forEach((child, number) => {
      set(child, "aria-current", number === current ? "step" : null);
      child.classList.toggle("done", done.has(STEPS[number]));
      child.disabled = isBusy && number !== current;
    });
  }

  function report(sentence, level) {
    write(outcome, sentence);
    set(outcome, "class", `outcome ${level}`);
  }

  async function press() {
    const step = STEPS[current];
    if (isDone()) {
      go(isLast() ? 0 : current + 1);
      return;
    }
    isBusy = true;
    observer.interrupt(null);
    report("The tour repairs what is broken, and begins…", "");
    show();
    try {
      const sentence = await step.run({hands, observer, say: words => report(words, "")});
      done.add(step);
      report(isLast() ? `${sentence} This was the last step: the tour is over.` : sentence, "done");
    } catch (problem) {
      report(problem.message, "failed");
    }
    isBusy = false;
    show();
  }

  show();
}
