// A sequence diagram. Each step has a row of its own, and the browser wraps its label there. So labels never overlap.
// Everything that comes from a run is set as text.

import { el } from "./panel.js";

/** @typedef {import("./paths.js").Step & {actor?: string}} DiagramStep */

/** @param {number} ns */
export const seconds = (ns) => (ns / 1e9).toFixed(3) + "s";

/** Puts an element between two shares of its parent's width. @param {HTMLElement} e */
function between(e, left = 0, right = 1) {
  e.style.marginLeft = 100 * left + "%";
  e.style.marginRight = 100 * (1 - right) + "%";
  return e;
}

/** Says who takes a step. @param {DiagramStep} s */
export const parties = (s) => s.kind === "fault" ? "Fault" : s.to ? `${s.from} → ${s.to}` : s.from ?? "";

/**
 * Returns the names of the nodes, and below them the steps.
 * @param {DiagramStep[]} steps @param {(index: number) => void} pick @param {(ns: number) => string} clock
 */
export function sequenceDiagram(steps, pick, clock = seconds) {
  const ends = steps.flatMap((s) => s.answer ? [s.to, s.from] : [s.from, s.to]);
  // A fault needs a lane of its own if it strikes none of these.
  for (const s of steps) if (s.nodes?.every((n) => !ends.includes(n))) ends.push(...s.nodes);
  const isClient = (/** @type {string} */ node) => Number(/^client\d*$/.test(node));
  const nodes = [...new Set(ends)].filter((n) => n !== undefined).sort((a, b) => isClient(b) - isClient(a));
  const names = el("div", { class: "names" }, ...nodes.map((n) => el("b", { title: n }, n)));
  const lines = el("div", { class: "lifelines" }, ...nodes.map(() => el("i")));
  const rows = el("ol", {}, ...steps.map((s, i) => el("li", {}, diagramRow(s, nodes, () => pick(i), clock))));
  return [names, el("div", { class: "steps" }, lines, rows)];
}

/** @param {DiagramStep} s @param {string[]} nodes @param {() => void} onclick @param {(ns: number) => string} clock */
function diagramRow(s, nodes, onclick, clock) {
  const x = (/** @type {string} */ node) => (nodes.indexOf(node) + 0.5) / nodes.length;
  const struck = (s.nodes ?? []).filter((n) => nodes.includes(n));
  const xs = (s.kind === "fault" ? struck.length ? struck : nodes : [s.from ?? "", s.to ?? s.from ?? ""]).map(x);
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
  const mark = s.kind === "fault" ? between(el("span", { class: "band" }), left - margin, right + margin) :
    between(el("span", { class: s.to ? xs[0] < xs[1] ? "arrow" : "arrow back" : "spot" }), left, right);
  const flags = Object.entries({ wrong: s.wrong, related: s.related, undelivered: s.undelivered, answer: s.answer });
  const classes = ["step", s.kind, ...flags.filter(([, on]) => on).map(([name]) => name)].join(" ");
  return el("button", { type: "button", class: classes, onclick },
    el("span", { class: "at" }, s.kind === "missing" ? "" : clock(s.at)),
    el("span", { class: "lanes" }, el("span", { class: "sr" }, parties(s) + ": "), words, mark));
}
