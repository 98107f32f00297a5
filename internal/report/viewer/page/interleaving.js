// The steps of the goroutines of a race, with a column for each goroutine.

import { el } from "./dom.js";

/**
 * @typedef {object} InterleavedStep
 * @property {number} goroutine
 * @property {string} function
 * @property {string} [node]
 * @property {string} [code]
 * @property {string} [note]
 * @property {string} [place]
 * @property {string} [within]
 * @property {string} [caller]
 * @property {boolean} [marked]
 *
 * @typedef {{summary: string, rows: InterleavedStep[]}} Interleaving
 */

/** @param {InterleavedStep[]} steps are those of one goroutine. */
function goroutineHeading(steps) {
  const { goroutine, node } = steps[0];
  const functions = [...new Set(steps.map((step) => step.function))].join(", ");
  return el("th", { scope: "col" }, `goroutine ${goroutine} (${functions})${node ? " on " + node : ""}`);
}

/** @param {InterleavedStep} step */
function interleavedCell(step) {
  const where = [step.place, step.within && "in " + step.within, step.caller && "from " + step.caller];
  return el("td", { class: step.marked ? "marked" : "" },
    step.code ? el("code", {}, step.code) : "",
    step.code && step.note ? " → " : "", step.note ?? "",
    el("i", {}, where.filter(Boolean).join(", ")));
}

/** @param {Interleaving|undefined} table */
export function interleavedSteps(table) {
  if (!table?.rows?.length) return "";
  const goroutines = [...new Set(table.rows.map((step) => step.goroutine))];
  const headings = goroutines.map((number) => goroutineHeading(table.rows.filter((step) => step.goroutine === number)));
  const lines = table.rows.map((step) =>
    el("tr", {}, ...goroutines.map((number) => (number === step.goroutine ? interleavedCell(step) : el("td", {})))));
  return el("div", { class: "interleaving", tabindex: "0" },
    el("table", {}, el("caption", {}, table.summary), el("tr", {}, ...headings), ...lines));
}
