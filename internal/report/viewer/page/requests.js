// The story of a failure in which nodes send requests, as a sequence diagram.

import { el } from "./panel.js";
import { sequenceDiagram } from "./diagram.js";
import { differingRows } from "./rows.js";
import { interleavedSteps } from "./interleaving.js";
import { storyAside, storyClock, storyHead, storyMark } from "./story.js";

/** @typedef {import("./story.js").Story} Story @typedef {import("./diagram.js").DiagramStep} DiagramStep */

/** @param {Story} story */
export const hasRequests = (story) => story.events.some((e) => e.peer);

/**
 * Returns the steps of a story in the order in which they happened. If anything lies between a request and its
 * response, the response is a step of its own. @param {Story} story @returns {DiagramStep[]}
 */
function stepsOfStory(story) {
  const events = [...(story.code ?? []), ...story.events];
  const steps = events.flatMap((e) => {
    const words = e.peer ? e.text.slice(e.text.indexOf(e.peer + ": ") + e.peer.length + 2) : e.text;
    /** @type {DiagramStep} */
    const step = {
      kind: e.kind, at: e.at, event: e.first, text: words + (e.note ? ": " + e.note : ""), result: e.result,
      from: e.kind === "fault" ? undefined : e.node ?? "test", to: e.peer, nodes: e.nodes, place: [e.place, e.caller].filter(Boolean).join(", from "),
      until: e.kind === "fault" ? e.until : undefined, wrong: e.wrong, answer: e.kind === "response",
      actor: [storyMark(e), ...(e.also ?? []).map((node) => "also " + node)].filter(Boolean).join(", "),
    };
    if (e.kind === "failure") return [{ ...step, text: "the test fails" }];
    const until = e.until ?? e.at;
    if (!e.peer || !events.some((other) => e.at < other.at && other.at < until)) return [step];
    const response = { ...step, at: until, event: e.last, from: step.to, to: step.from, text: e.result ?? "", answer: true };
    return [{ ...step, result: undefined }, { ...response, result: undefined, place: undefined }];
  });
  const isLast = (/** @type {DiagramStep} */ s) => Number(s.kind === "failure");
  return steps.sort((a, b) => isLast(a) - isLast(b) || a.at - b.at || (a.event ?? 0) - (b.event ?? 0));
}

export class RequestsView {
  /** @param {Story} story @param {HTMLElement} place @param {(event?: number) => void} explore @param {(text: string) => void} copy */
  constructor(story, place, explore, copy) {
    this.steps = stepsOfStory(story);
    this.picked = -1;
    this.diagram = el("div", { class: "diagram", tabindex: "0" }, ...sequenceDiagram(this.steps, (i) => this.pick(i), storyClock));
    this.diagram.addEventListener("dblclick", () => explore(this.steps[this.picked]?.event));
    const beside = [...(story.rows?.length ? [differingRows(story.rows)] : []), ...storyAside({ ...story, code: [] })];
    const aside = beside.length ? el("div", { class: "beside", tabindex: "0" }, ...beside) : "";
    const all = el("button", { type: "button", class: "noprint", onclick: () => explore() }, "All events (m)");
    const hint = el("span", { class: "whole noprint" }, "Double-click a step to see it among all events.");
    place.replaceChildren(storyHead(story, copy), interleavedSteps(story.interleaving),
      el("div", { class: "both" }, this.diagram, aside), el("div", { class: "foot" }, hint, all));
  }

  /** @param {number} i */
  pick(i) {
    this.picked = i;
    const rows = this.diagram.querySelectorAll("button");
    rows.forEach((b, n) => b.setAttribute("aria-current", String(n === i)));
    rows[i].scrollIntoView({ block: "nearest" });
  }

  /** Goes to the next step. @param {number} by */
  step(by) {
    const n = this.steps.length;
    this.pick((Math.max(this.picked, by > 0 ? -1 : 0) + by + n) % n);
  }
}
