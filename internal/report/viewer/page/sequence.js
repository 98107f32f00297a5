// A sequence diagram as a screen shows it. The trail of a value also has the details of one step beside it.

import { button, el } from "./dom.js";
import { NONE } from "./model.js";
import { withChain } from "./chain.js";
import { tokenPattern } from "./paths.js";
import { clockOf, parties, sequenceDiagram } from "./diagram.js";
import { isEvent, stepOfEvent } from "./requests.js";

/**
 * @typedef {import("./diagram.js").DiagramStep} DiagramStep @typedef {import("./paths.js").Trail} Trail
 * @typedef {import("./contents.js").Summary} Summary @typedef {import("./steps.js").Actions} Actions
 */

/** The history of a row, as a table. @param {import("./paths.js").Row} row @param {(ns: number) => string} clock */
function rowHistory(row, clock) {
  const head = el("tr", {}, ...["time", "change", "statement", "committed"].map((name) => el("th", {}, name)));
  const lines = row.changes.map((c) => el("tr", { class: c.wrong ? "wrong" : "" },
    el("td", {}, clock(c.at)), el("td", {}, c.text),
    c.statement ? el("td", {}, el("b", {}, c.from ?? ""), (c.indirect ? ", during " : ": ") + c.statement + " ",
      el("i", {}, c.place ?? "")) : el("td", {}, "no known statement"),
    el("td", {}, clock(c.committed) + (c.transaction ? ", transaction " + c.transaction : ""))));
  const more = el("tr", {}, el("td", { colspan: "4" }, `${row.omitted} more`));
  if (row.omitted) lines.splice(lines.length / 2, 0, more);
  const title = el("caption", {}, `The history of ${row.name}, from the log of ${row.server}`);
  return el("table", { class: "history" }, title, head, ...lines);
}

export class SequenceView {
  /** @param {DiagramStep[]} steps @param {Summary} run @param {Actions} actions @param {HTMLElement[]} beside */
  constructor(steps, run, actions, beside) {
    this.steps = steps;
    this.opening = this.selected = NONE;
    this.rows = el("div", { class: "diagram", tabindex: "0" }, ...sequenceDiagram(steps, run, actions));
    const aside = beside.length ? el("div", { class: "beside", tabindex: "0" }, ...beside) : "";
    const hint = el("div", { class: "foot noprint" }, "Double-click a step to see it among all events.");
    this.element = el("div", { class: "whole-diagram" }, el("div", { class: "both" }, this.rows, aside), hint);
    /** It is called with the selected step. @type {(step: DiagramStep|undefined) => void} */
    this.onSelect = () => {};
  }

  /** @param {number} selected @param {number[]} matches */
  mark(selected, matches) {
    const rows = this.rows.querySelectorAll(".step");
    rows.forEach((row, i) => {
      row.setAttribute("aria-current", String(i === selected));
      row.classList.toggle("hit", matches.includes(i));
    });
    rows[selected]?.scrollIntoView({ block: "nearest" });
    if (selected !== this.selected) this.onSelect(this.steps[selected]);
    this.selected = selected;
  }
}

/** @param {Trail} trail @param {Summary} run @param {Actions} actions @param {HTMLElement[]} beside */
export function trailView(trail, run, actions, beside) {
  /** @type {DiagramStep[]} */
  const own = trail.steps.map((step) => ({ ...step, isEvent: isEvent(step) }));
  const steps = own.length ? withChain(own, run, stepOfEvent) : [], detail = el("div", { class: "detail" });
  const view = new SequenceView(steps, run, actions, [detail, ...beside]);
  if (trail.omitted) view.rows.append(el("p", {}, `terrella replay --follow lists ${trail.omitted} more.`));
  view.rows.append(...(trail.rows ?? []).map((row) => rowHistory(row, clockOf(run))),
    ...(trail.unread ?? []).map((text) => el("p", {}, text)));
  view.opening = steps.indexOf(own.findLast((step) => step.wrong) ?? own[0]);
  view.onSelect = (step) => detail.replaceChildren(...step ? stepDetails(step, trail.value, actions) : []);
  return view;
}

/** Returns all that is known of a step. @param {DiagramStep} s @param {string} value @param {Actions} actions */
function stepDetails(s, value, actions) {
  const missing = s.kind === "missing";
  const parts = [el("h2", {}, parties(s)), el("p", {}, s.text + (s.result ? " → " + s.result : ""))];
  if (missing) parts.push(el("p", {}, "The compared paths have this step. This one does not."));
  if (s.related) parts.push(el("p", {}, "This step does not carry the value."));
  if (s.place) {
    const title = missing ? "The line that usually does it" : s.answer ? "The line that asked" : "Source";
    parts.push(el("h3", {}, title), el("pre", { class: "source" }, s.place));
  }
  parts.push(...markedFields(s.reply ? "Request" : "Contents", s.fields, value),
    ...markedFields("Answer", s.reply, value));
  return missing ? parts : [...parts, button("Show its event", () => actions.explore(s.event))];
}

/**
 * Lists decoded fields, with a value marked.
 * @param {string} title @param {DiagramStep["fields"]} fields @param {string} value
 */
function markedFields(title, fields, value) {
  if (!fields?.length) return [];
  const pattern = tokenPattern(value);
  const marked = (/** @type {string} */ text) => text.split(pattern).map((t, n) => n % 2 ? el("mark", {}, t) : t);
  const rows = fields.flatMap((f) => [el("dt", {}, f.name), el("dd", {}, ...marked(f.value))]);
  return [el("h3", {}, title), el("dl", {}, ...rows)];
}
