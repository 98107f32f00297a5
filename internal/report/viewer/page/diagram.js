// A sequence diagram. Each step has a row of its own, and the browser wraps its label there. So labels never overlap.
// Everything that comes from a run is set as text.

import { el } from "./dom.js";
import { formatClock } from "./model.js";
import { chainLabel } from "./chain.js";

/**
 * @typedef {import("./paths.js").Step & {actor?: string, isEvent: boolean}} DiagramStep
 * @typedef {import("./contents.js").Summary} Summary @typedef {import("./contents.js").Band} Band
 */

/** Nodes that only expose something get lanes while a diagram has at most so many. */
const maxLanes = 9;
/** Between two steps, a lane lists at most so many states. */
const maxStates = 3;

/** Returns how the diagrams of a run write a time. @param {Summary} run */
export const clockOf = (run) => (/** @type {number} */ ns) => formatClock(ns, run.span < 1e8 ? 6 : 3);

/** Puts an element between two shares of its parent's width. @param {HTMLElement} e */
function between(e, left = 0, right = 1) {
  e.style.marginLeft = 100 * left + "%";
  e.style.marginRight = 100 * (1 - right) + "%";
  return e;
}

/** Says who takes a step. @param {DiagramStep} s */
export const parties = (s) => s.kind === "fault" ? "Fault" : s.to ? `${s.from} → ${s.to}` : s.from ?? "";

/** @param {DiagramStep[]} steps @param {Band[]} bands */
function lanesOf(steps, bands) {
  const ends = steps.flatMap((s) => s.answer ? [s.to, s.from] : [s.from, s.to]).filter((n) => n !== undefined);
  // A fault needs a lane of its own if it strikes none of these.
  for (const s of steps) if (s.nodes?.every((n) => !ends.includes(n))) ends.push(...s.nodes);
  const replicas = bands.map((band) => band.node), all = new Set([...ends, ...replicas]);
  const nodes = steps.length && all.size <= maxLanes ? [...all] : [...new Set(ends)];
  // Clients come first. Replicas stand side by side, in the order of their names.
  const rank = (/** @type {string} */ node) => /^client\d*$/.test(node) ? 0 : replicas.includes(node) ? 1 : 2;
  return nodes.sort((a, b) => rank(a) - rank(b) || (rank(a) === 1 ? a.localeCompare(b, "en", { numeric: true }) : 0));
}

/**
 * Returns the names of the nodes, and below them the steps.
 * @param {DiagramStep[]} steps @param {Summary} run @param {import("./steps.js").Actions} actions
 */
export function sequenceDiagram(steps, run, actions) {
  const nodes = lanesOf(steps, run.bands ?? []), clock = clockOf(run);
  const states = nodes.map((node) => new LaneStates((run.bands ?? []).filter((band) => band.node === node)));
  const hasBands = states.some((lane) => lane.bands.length);
  const strips = () => hasBands ? el("div", { class: "strips" }, ...states.map((lane) => lane.strip())) : "";
  const rows = steps.flatMap((s, i) => {
    const changes = states.map((lane) => lane.advance(s, i === 0, clock));
    const row = diagramRow({ ...s, actor: s.actor || chainLabel(run, s) }, nodes, clock);
    row.addEventListener("click", () => actions.select(i));
    row.addEventListener("dblclick", () => actions.explore(s.event));
    const step = el("li", {}, strips(), row);
    if (!changes.some((list) => list.length)) return [step];
    const cells = changes.map((list) => el("div", {}, ...list));
    return [el("li", {}, strips(), el("div", { class: "states" }, ...cells)), step];
  });
  const names = el("div", { class: "names" }, ...nodes.map((n) => el("b", { title: n }, n)));
  const lines = el("div", { class: "lifelines" }, ...nodes.map(() => el("i")));
  return [names, el("div", { class: "steps" }, lines, el("ol", {}, ...rows))];
}

/** Follows what one node exposes from step to step. */
class LaneStates {
  /** @param {Band[]} bands */
  constructor(bands) {
    this.bands = bands;
    /** For each band, the index of the change that holds now. */
    this.now = bands.map(() => -1);
  }

  /** The lane has the colour of its first band. */
  strip() {
    const change = this.bands[0]?.changes[this.now[0]];
    return el("i", { class: change?.label ? "shade" + change.shade : "" });
  }

  /**
   * Moves on to a step, and returns a label for each state on the way there. A change of the first band begins a new
   * state, while the other bands only add to it. So a lane lists each role, and not each value of a counter.
   * @param {DiagramStep} step @param {boolean} isFirst @param {(ns: number) => string} clock
   */
  advance(step, isFirst, clock) {
    // A state is noted when its moment is over, so it holds for all steps of that moment. Only its end comes in order.
    const isDue = (/** @type {import("./contents.js").Change} */ c) =>
      c.at < step.at || c.at === step.at && (c.label !== "" || c.event < step.event);
    const due = this.bands.flatMap((band, k) =>
      band.changes.slice(this.now[k] + 1).filter(isDue).map((c) => ({ c, k })));
    /** @type {{at: number, text: string, shade: number}[]} */
    const states = [];
    for (const [, changes] of Map.groupBy(due.sort((a, b) => a.c.event - b.c.event), ({ c }) => c.event)) {
      for (const { k } of changes) this.now[k]++;
      if (!changes.some(({ k }) => k === 0)) states.pop();
      const held = this.bands.map((band, k) => band.changes[this.now[k]]).filter((c) => c?.label);
      states.push({ at: changes[0].c.at, text: held.map((c) => c.label).join(", "), shade: held[0]?.shade });
    }
    const shown = states.slice(isFirst ? -1 : -maxStates), more = isFirst ? 0 : states.length - shown.length;
    const labels = shown.map(({ at, text, shade }) =>
      el("span", { class: text ? "shade" + shade : "", title: "since " + clock(at) }, text || "down"));
    return more ? [el("span", {}, `${more} more`), ...labels] : labels;
  }
}

/** @param {DiagramStep} s @param {string[]} nodes @param {(ns: number) => string} clock */
function diagramRow(s, nodes, clock) {
  const x = (/** @type {string} */ node) => (nodes.indexOf(node) + 0.5) / nodes.length;
  const struck = (s.nodes ?? []).filter((n) => nodes.includes(n));
  const isWide = s.kind === "fault";
  const xs = (isWide ? struck.length ? struck : nodes : [s.from ?? "", s.to ?? s.from ?? ""]).map(x);
  const left = Math.min(...xs), right = Math.max(...xs), margin = 0.4 / nodes.length;
  const label = el("span", { class: "label" }, s.actor ? el("small", {}, s.actor) : "");
  label.append((s.kind === "missing" ? "missing: " : "") + s.text);
  if (s.result) label.append(" → ", el("b", {}, s.result));
  if (s.times) label.append(`, ${s.times} times`);
  if (s.until && clock(s.until) !== clock(s.at)) label.append(", until " + clock(s.until));
  if (s.place) label.append(" ", el("i", {}, s.place));
  // A label takes the side on which it has more room.
  const beyond = s.to ? 0 : margin;
  const words = left <= 1 - right + 1e-9 ? between(el("span", { class: "words" }, label), left - beyond) :
    between(el("span", { class: "words end" }, label), 0, right + beyond);
  const mark = isWide ? between(el("span", { class: "band" }), left - margin, right + margin) :
    between(el("span", { class: s.to ? xs[0] < xs[1] ? "arrow" : "arrow back" : "spot" }), left, right);
  const flags = Object.entries({ wrong: s.wrong, related: s.related, undelivered: s.undelivered, answer: s.answer });
  const classes = ["step", s.kind, ...flags.filter(([, on]) => on).map(([name]) => name)].join(" ");
  return el("button", { type: "button", class: classes },
    el("span", { class: "at" }, s.kind === "missing" ? "" : clock(s.at)),
    el("span", { class: "lanes" }, el("span", { class: "sr" }, parties(s) + ": "), words, mark));
}
