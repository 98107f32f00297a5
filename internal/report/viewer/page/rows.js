// The rows that differ from those of a serial order, side by side.

import { el } from "./dom.js";

/**
 * @typedef {{name: string, value: string}} RowField
 * @typedef {{server?: string, table: string, text: string, got?: RowField[], want?: RowField[], columns?: string[]}} RowDifference
 */

/** A table with a line for each column of a row. The columns that differ come first. @param {RowDifference} row */
function sideBySide(row) {
  const differing = row.columns ?? [];
  const names = [...new Set([...differing, ...[...(row.got ?? []), ...(row.want ?? [])].map((f) => f.name)])];
  const cell = (/** @type {RowField[]|undefined} */ fields, /** @type {string} */ name) => {
    if (fields) return el("td", {}, fields.find((f) => f.name === name)?.value ?? "NULL");
    return name === names[0] ? el("td", { class: "wrong", rowspan: names.length }, "no such row") : "";
  };
  const heading = el("tr", {}, ...[row.table, "this run", "serial order"].map((text) => el("th", { scope: "col" }, text)));
  const lines = names.map((name) => el("tr", { class: differing.includes(name) ? "wrong" : "" },
    el("th", { scope: "row" }, name), cell(row.got, name), cell(row.want, name)));
  return el("table", { "aria-label": row.text }, heading, ...lines);
}

/** @param {RowDifference[]} rows */
export function differingRows(rows) {
  return el("div", { class: "rows", tabindex: "0" }, ...rows.map(sideBySide));
}
