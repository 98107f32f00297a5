// The one table of keys. Each key means the same on all screens, and the help is made from this table.

import { el } from "./dom.js";

/**
 * @typedef {import("./app.js").App} App
 * @typedef {[keys: string[], help: string, act: (app: App, e: KeyboardEvent) => void]} Binding
 * @typedef {"any"|"lane"|"fault"|"wrong"} Stop says at which events or steps a movement stops.
 */

/** @param {number} by @param {Stop} stop @returns {Binding[2]} */
const move = (by, stop) => (app) => app.screen?.move(by, stop);

/** @type {Binding[]} */
const everywhere = [
  [["m"], "the timeline, or all events", (app) => app.toggleHome()],
  [["t"], "the table, or all events", (app) => app.open(app.state.screen === "table" ? "events" : "table")],
  [["g"], "follow a value", (app) => app.open("value")],
  [["/"], "search", (app) => { app.searchBox.focus(); app.searchBox.select(); }],
  [["n", "N"], "next hit, hit before", (app, e) => app.toHit(e.key === "n" ? 1 : -1)],
  [["j"], "next event", move(1, "any")],
  [["k"], "event before", move(-1, "any")],
  [["J"], "next on this lane", move(1, "lane")],
  [["K"], "before on this lane", move(-1, "lane")],
  [["f"], "next fault", move(1, "fault")],
  [["F"], "fault before", move(-1, "fault")],
  [["v"], "next event that is wrong", move(1, "wrong")],
  [["Escape"], "leave, show all, or select nothing", (app) => app.escape()],
  [["?"], "these keys", (app) => app.help()],
];

/** A diagram has too few events for these, so they leave it for all events. @type {Binding[]} */
const amongEvents = [
  [["c"], "cause", (app) => app.allEvents()?.toCause()],
  [["e"], "effect", (app) => app.allEvents()?.toEffect()],
  [["r"], "only this request", (app) => app.allEvents()?.toggleFilter("request")],
  [["h"], "hide what is unrelated", (app) => app.allEvents()?.toggleFilter("related")],
  [["p"], "only the past", (app) => app.allEvents()?.toggleFilter("past")],
  [["x"], "only the hits", (app) => app.allEvents()?.toggleFilter("hits")],
  [["1"], "warped axis", (app) => app.go({ screen: "events", axis: "warp" })],
  [["2"], "axis of events", (app) => app.go({ screen: "events", axis: "event" })],
  [["3"], "axis of time", (app) => app.go({ screen: "events", axis: "time" })],
  [["b"], "both runs, or one", (app) => app.allEvents()?.toggleBoth()],
  [["o"], "the other run", (app) => app.allEvents()?.toOtherRun()],
];

/** These move the picture of all events. On other screens, the browser scrolls by them. @type {Binding[]} */
const inThePicture = [
  [["a", "ArrowLeft"], "pan left", (app, e) => app.events?.view.pan(e.shiftKey ? -400 : -120)],
  [["d", "ArrowRight"], "pan right", (app, e) => app.events?.view.pan(e.shiftKey ? 400 : 120)],
  [["w", "ArrowUp", "+"], "zoom in", (app) => app.events?.view.zoom(1.35)],
  [["s", "ArrowDown", "-"], "zoom out", (app) => app.events?.view.zoom(1 / 1.35)],
  [["0", "Home"], "the whole run", (app) => app.events?.view.showAll()],
  [["PageDown"], "scroll down", (app) => app.events?.view.scroll(200)],
  [["PageUp"], "scroll up", (app) => app.events?.view.scroll(-200)],
];

/** Returns the help on keys. */
export function listKeys() {
  const groups = { "On every screen": everywhere, "Among all events": amongEvents, "In their picture": inThePicture };
  const line = (/** @type {Binding} */ [keys, help]) =>
    el("div", {}, el("span", {}, ...keys.map((key) => el("kbd", {}, key.replace("Arrow", "")))), el("span", {}, help));
  return Object.entries(groups).flatMap(([title, bindings]) => [el("h3", {}, title), ...bindings.map(line)]);
}

/** @param {App} app @param {KeyboardEvent} e */
export function onKey(app, e) {
  if (e.ctrlKey || e.metaKey || e.altKey || document.querySelector("dialog[open]")) return;
  const target = /** @type {HTMLElement} */ (e.target);
  if (target.tagName === "INPUT") {
    if (e.key !== "Escape") return;
    e.preventDefault();
    target.blur();
    if (target !== app.searchBox) app.escape();
    return;
  }
  const scrollsByItself = e.key.startsWith("Arrow") && target.closest("aside");
  const hasPicture = app.state.screen === "events" && !scrollsByItself;
  const binding = [...everywhere, ...amongEvents].find(([keys]) => keys.includes(e.key)) ??
    (hasPicture && inThePicture.find(([keys]) => keys.includes(e.key.length === 1 ? e.key.toLowerCase() : e.key)));
  if (!binding) return;
  e.preventDefault();
  binding[2](app, e);
}
