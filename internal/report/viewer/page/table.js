// The table, which has the events of the picture in rows, a page at a time.

import { button, el } from "./dom.js";
import { NONE, formatClock, formatCount, lowerBound } from "./model.js";
import { inFuture, inPast } from "./causality.js";
import { describe, kindClass, placeOf, who } from "./text.js";

const pageRows = 100;
const headings = ["Event", "Time", "Node", "Kind", "What", "Line", "Cause", "To the selection"];

/**
 * @param {import("./events.js").EventsScreen} screen @param {HTMLElement} place
 * @param {number|null} wanted is the number of a page, or null for the page of the selected event.
 */
export function fillTable(screen, place, wanted) {
  const { run, layout: { shown }, selected } = screen.view;
  const listed = shown && [...shown.keys()].filter((i) => shown[i]), count = listed ? listed.length : run.length;
  const pages = Math.max(1, Math.ceil(count / pageRows));
  const position = listed ? lowerBound(listed, selected) : selected;
  const page = Math.max(1, Math.min(pages, wanted ?? Math.floor(position / pageRows) + 1));
  const from = (page - 1) * pageRows, length = Math.min(pageRows, count - from);
  const rows = Array.from({ length }, (_, k) => tableRow(screen, listed ? listed[from + k] : from + k));
  const turn = (/** @type {string} */ text, /** @type {number} */ to) => button(text, () => screen.app.go({ page: to }),
    { id: "page-" + text.toLowerCase(), disabled: to === page || to < 1 || to > pages });
  const pager = el("div", { class: "pager" },
    turn("First", 1), turn("Previous", page - 1), turn("Next", page + 1), turn("Last", pages),
    `Page ${formatCount(page)} of ${formatCount(pages)}, ${formatCount(count)} events`);
  const head = el("thead", {}, el("tr", {}, ...headings.map((text) => el("th", { scope: "col" }, text))));
  const scroller = el("div", { class: "scroller", tabindex: "0" }, el("table", {}, head, el("tbody", {}, ...rows)));
  // A click on a row or on the pager makes the table anew, which must not move it or take the focus away.
  const scrolled = place.dataset.page === String(page) ? place.querySelector(".scroller")?.scrollTop : undefined;
  const focused = place.contains(document.activeElement) ? document.activeElement?.id : "";
  place.dataset.page = String(page);
  place.replaceChildren(pager, scroller);
  scroller.scrollTop = scrolled ?? 0;
  scroller.querySelector("[aria-current]")?.scrollIntoView({ block: scrolled === undefined ? "center" : "nearest" });
  if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
}

/** @param {import("./events.js").EventsScreen} screen @param {number} i */
function tableRow(screen, i) {
  const { run, cone, selected, hits } = screen.view, number = run.first + i, kind = run.kindName(i);
  let relation = "";
  if (i === selected) relation = "selected";
  else if (cone) relation = inPast(cone, run, i) ? "past" : inFuture(cone, run, i) ? "future" : "concurrent";
  const props = {
    "aria-current": i === selected && "true", class: hits[lowerBound(hits, i)] === i ? "hit" : "",
    onclick: () => { if (getSelection()?.isCollapsed) screen.select(i); }, // a drag only marks text
  };
  const select = el("button", { type: "button", id: "row-" + number, "aria-label": `Select event ${number}` });
  select.textContent = "#" + number;
  return el("tr", props,
    el("td", { class: "n" }, select), el("td", { class: "n" }, formatClock(run.at[i], 6)),
    el("td", { class: "n" }, who(run, i)), el("td", { class: "n " + kindClass(kind) }, kind),
    el("td", {}, describe(run, i)), el("td", { class: "line" }, placeOf(run, i)),
    el("td", { class: "n" }, run.cause[i] === NONE ? "" : "#" + (run.first + run.cause[i])),
    el("td", { class: "n" }, relation));
}
