// The state of the page, and its form as the fragment of the address. Nothing else decides what the page shows.

import { NONE } from "./model.js";

/**
 * @typedef {"all"|"related"|"past"|"request"|"hits"} Filter
 * @typedef {object} State
 * @property {"timeline"|"events"|"table"|"value"} screen
 * @property {number} run is 1 or 2. The timeline and the followed value always belong to the first run.
 * @property {boolean} both shows two runs side by side.
 * @property {number|null} e is the number of the selected event, or NONE. With null, the screen selects one.
 * @property {number|null} step counts the steps of a diagram from 1. It is set only if several have the event e.
 * @property {string} value is the followed value.
 * @property {string} q is the search.
 * @property {Filter} only says which events are shown.
 * @property {number|null} of is the event whose relatives, past or request are shown.
 * @property {import("./layout.js").Axis} axis
 * @property {string} x is the part of the first run that is in view, as View.range has it. If it is empty, the screen
 *   chooses a part.
 * @property {string} x2 is the part of the second run.
 * @property {number|null} page counts the pages of the table from 1. With null, it is the page of the selected event.
 */

/** @param {...string} names */
const oneOf = (...names) => (/** @type {string} */ text) => names.includes(text) ? text : undefined;
const aNumber = (/** @type {string} */ text) => /^\d{1,15}$/.test(text) ? Number(text) : undefined;
const anyText = (/** @type {string} */ text) => text.trim();

/**
 * Reads each part of an address. A part that makes no sense gives undefined, and keeps its default.
 * @type {Record<keyof State, (text: string) => unknown>}
 */
const readers = {
  screen: oneOf("timeline", "events", "table", "value"),
  run: aNumber,
  both: (text) => text === "true" || (text === "false" ? false : undefined),
  e: (text) => text === "none" ? NONE : aNumber(text),
  step: aNumber,
  value: anyText,
  q: anyText,
  only: oneOf("all", "related", "past", "request", "hits"),
  of: aNumber,
  axis: oneOf("warp", "event", "time"),
  x: anyText,
  x2: anyText,
  page: aNumber,
};

/** Returns the state of a page whose address has no fragment. @param {import("./contents.js").Contents} contents */
export function defaultState(contents) {
  return /** @type {State} */ ({
    screen: contents.asked ? "value" : contents.story ? "timeline" : "events", run: 1, both: Boolean(contents.both),
    e: null, step: null, value: contents.asked?.value ?? "", q: "", only: "all", of: null, axis: "warp", x: "", x2: "",
    page: null,
  });
}

/** @param {string} fragment @param {State} defaults @returns {State} */
export function parseAddress(fragment, defaults) {
  const parts = new URLSearchParams(fragment.replace(/^#/, "")), state = { ...defaults };
  for (const [name, read] of Object.entries(readers)) {
    if (parts.has(name)) state[name] = read(parts.get(name) ?? "") ?? defaults[name];
  }
  return state;
}

/** Returns a fragment with what differs from the defaults. @param {State} state @param {State} defaults */
export function formatAddress(state, defaults) {
  const escaped = (/** @type {unknown} */ value) => encodeURIComponent(String(value)).replaceAll("%2C", ",");
  const parts = Object.keys(readers).filter((name) => state[name] !== defaults[name])
    .map((name) => `${name}=${name === "e" && state.e === NONE ? "none" : escaped(state[name])}`);
  return "#" + parts.join("&");
}

/**
 * Returns the nearest state that a page can show.
 * @param {State} state @param {import("./contents.js").Contents} page
 */
export function possibleState(state, page) {
  const s = { ...state };
  if (s.screen === "timeline" && !page.story) s.screen = "events";
  if (s.run !== 2 || page.runs.length < 2) s.run = 1;
  if (page.runs.length < 2) s.both = false;
  if (s.run === 2 && isDiagram(s)) Object.assign(s, { run: 1, e: null, only: "all" }); // numbers differ between runs
  if (s.only === "hits" && !s.q) s.only = "all";
  if (s.only === "all" || s.only === "hits") s.of = null;
  else if (s.of === null && (s.e ?? NONE) === NONE) s.only = "all";
  else s.of ??= s.e;
  if (!isDiagram(s)) s.step = null;
  if (s.screen !== "table") s.page = null;
  return s;
}

/** Whether a state shows a diagram of steps, and not all events. @param {State} state */
export const isDiagram = (state) => state.screen === "timeline" || state.screen === "value";

/** Whether a change gets an entry in the browser's history. @param {State} from @param {State} to */
export function isNavigation(from, to) {
  const parts = isDiagram(to) ? ["screen", "value"] : ["screen", "run", "both", "only"];
  return parts.some((name) => from[name] !== to[name]);
}
