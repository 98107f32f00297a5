// The screens with all events: the picture of one or two runs, or the table, with the panel beside them.

import { byId, el } from "./dom.js";
import { NONE, formatClock, formatCount, lowerBound } from "./model.js";
import { coneOf, effectOf, findingsOf, inFuture, inPast, requestOf, whyPath } from "./causality.js";
import { describe, who } from "./text.js";
import { SVGContext } from "./svg.js";
import { readTheme } from "./surface.js";
import { Painter } from "./draw.js";
import { View } from "./view.js";
import { compareRuns } from "./diff.js";
import { fillPanel } from "./panel.js";
import { fillTable } from "./table.js";

/** @typedef {import("./address.js").State} State @typedef {import("./address.js").Filter} Filter */

const faultKinds = new Set(["crash", "restart", "pause", "resume", "lost", "drop", "fault begins", "fault ends"]);

/** A failure that comes more events than this after the rest of its story is no part of the opening view. */
const nearEvents = 150;
/** The opening view has at most so many events before the selected one, so that they can be told apart. */
const openingEvents = 600;

export class EventsScreen {
  /** @param {import("./app.js").App} app */
  constructor(app) {
    this.app = app;
    this.theme = readTheme();
    this.views = app.runs.map((_, index) => this.makeView(index));
    /** The view of the run that the state names. */
    this.view = this.views[0];
    this.comparison = this.views.length === 2 ? this.compare() : undefined;
    /** @type {import("./causality.js").Cone[]} */
    this.failureCones = [];
    this.listen();
  }

  /** @param {number} index */
  makeView(index) {
    const { app } = this, run = app.runs[index], summary = app.contents.runs[index];
    const canvas = /** @type {HTMLCanvasElement} */ (el("canvas", {
      tabindex: "0", role: "application",
      "aria-label": `Space-time picture of ${summary.name}: step with j and k, or press t for the same as a table`,
    }));
    const mini = /** @type {HTMLCanvasElement} */ (el("canvas", { "aria-hidden": "true" }));
    const pane = el("div", { class: "pane" }, el("div", { class: "title", hidden: app.runs.length < 2 }, summary.name),
      el("div", { class: "hold" }, canvas), el("div", { class: "mini" }, mini));
    byId("panes").append(pane);
    /** @type {View} */
    const view = new View(run, summary, canvas, mini, {
      theme: () => this.theme,
      pick: (i) => this.select(i, view),
      hover: (i, x, y, name) => this.hover(view, i, x, y, name),
      moved: () => app.note({ [rangeKey(index)]: view.shownRange = view.range() }),
    });
    const found = findingsOf(run);
    view.suspects = new Set(found.suspects);
    view.points = new Map(found.points);
    view.pane = pane;
    // Only the steps that have an event of their own can be marked among all events.
    const steps = index === 0 ? (app.timeline?.steps ?? []).filter((s) => s.isEvent && s.kind !== "failure") : [];
    const indexes = (/** @type {typeof steps} */ list) =>
      list.map((s) => s.event - run.first).filter((i) => run.has(i));
    view.told = indexes(steps);
    view.wrong = indexes(steps.filter((s) => s.wrong));
    return view;
  }

  compare() {
    const [a, b] = this.views, c = compareRuns(a.run, b.run);
    a.only = c.onlyA;
    b.only = c.onlyB;
    a.divergence = b.divergence = c.first;
    byId("compared").textContent = c.first === NONE ? "The runs are the same." :
      `They differ from event #${c.first} on; ${formatCount(c.onlyA.length)} events only in the first, ` +
      `${formatCount(c.onlyB.length)} only in the second.`;
    return c;
  }

  listen() {
    const on = (/** @type {string} */ selector, /** @type {(data: any) => void} */ act) => {
      for (const b of document.querySelectorAll(selector)) {
        b.addEventListener("click", () => act(/** @type {HTMLElement} */ (b).dataset));
      }
    };
    on("[data-axis]", ({ axis }) => this.app.go({ axis }));
    on("[data-filter]", ({ filter }) => this.toggleFilter(filter));
    on("#both", () => this.toggleBoth());
    on("#other", () => this.toOtherRun());
    on("#svg", () => this.save("svg"));
    on("#png", () => this.save("png"));
    for (const query of ["(prefers-color-scheme: dark)", "(forced-colors: active)"]) {
      matchMedia(query).addEventListener("change", () => this.newTheme());
    }
  }

  newTheme() {
    this.theme = readTheme();
    for (const v of this.views) {
      v.miniStale = true;
      v.draw();
    }
  }

  /** @param {State} state */
  show(state) {
    const view = this.view = this.views[state.run - 1], isTable = state.screen === "table";
    byId("panes").hidden = isTable;
    byId("table").hidden = !isTable;
    byId("tip").hidden = true;
    const wanted = state.e === null ? openingEvent(view) : state.e - view.run.first;
    const selected = view.run.has(wanted) ? wanted : NONE;
    this.views.forEach((v, index) => {
      v.pane.hidden = !state.both && v !== view;
      v.setMarks(this.app.found.hits[index], state.both);
      v.select(v === view ? selected : this.partner(selected));
      this.filter(v, v === view ? state : { ...state, only: "all", of: null });
    });
    this.showTools(state);
    this.views.forEach((v, index) => {
      if (!isTable && !v.pane.hidden) this.place(v, state[rangeKey(index)]);
    });
    if (isTable) fillTable(this, byId("table"), state.page);
    fillPanel(this, byId("panel"));
  }

  /** @param {State} state */
  showTools(state) {
    const press = (/** @type {Element} */ b, /** @type {boolean} */ on) => b.setAttribute("aria-pressed", String(on));
    for (const b of document.querySelectorAll("[data-axis]")) press(b, b.getAttribute("data-axis") === state.axis);
    for (const b of document.querySelectorAll("[data-filter]")) press(b, b.getAttribute("data-filter") === state.only);
    press(byId("both"), state.both);
    byId("both").hidden = byId("other").hidden = !this.comparison;
    byId("compared").hidden = !state.both;
  }

  /**
   * Lays out a view for the axis and the filter of a state, unless it has them.
   * @param {View} view @param {State} state
   */
  filter(view, { axis, only, of, q }) {
    const key = JSON.stringify([axis, only, of, only === "hits" ? q : ""]);
    if (key === view.layoutKey) return;
    view.layoutKey = key;
    view.setAxis(axis, shownBy(view, only, (of ?? NONE) - view.run.first));
  }

  /**
   * Moves a view to the range of the state. If the state has none, it chooses one.
   * @param {View} view @param {string} range
   */
  place(view, range) {
    view.resize();
    if (range !== "" && (range === view.shownRange || view.setRange(range))) return;
    const { run, layout, selected } = view;
    if (selected === NONE || layout.shown) {
      view.showAll();
    } else {
      const [from, to] = openingRange(view);
      if (from <= selected && selected <= to) view.showEvents(from, Math.min(to, run.length - 1));
      else view.focus(selected, 120);
    }
    if (selected !== NONE) view.reveal(selected);
  }

  /** The event of the other run that goes with one of the current run, or NONE. @param {number} i */
  partner(i) {
    if (!this.comparison || i === NONE) return NONE;
    return (this.view === this.views[0] ? this.comparison.partner : this.comparison.back)[i];
  }

  /** Selects an event, and brings it into view. @param {number} i @param {View} view */
  select(i, view = this.view) {
    if (!view.run.has(i)) return;
    const { app } = this, index = this.views.indexOf(view), { run } = view;
    /** @type {Partial<State>} */
    const changes = { run: index + 1, e: run.first + i, page: null };
    if (view !== this.view || view.layout.shown?.[i] === 0) changes.only = "all";
    if (app.state.screen === "table") changes[rangeKey(index)] = "";
    app.go(changes);
    for (const v of this.views) {
      if (app.state.screen === "events" && !v.pane.hidden && v.selected !== NONE) v.reveal(v.selected);
    }
    byId("live").textContent = `Event ${run.first + i}, ${who(run, i)}: ${describe(run, i)}`;
  }

  /**
   * Selects the next event that is shown, or the one before.
   * @param {number} by @param {import("./keys.js").Stop} stop
   */
  move(by, stop) {
    const { run, layout, selected, left, span, wrong } = this.view, n = run.length;
    const from = selected !== NONE ? selected : by > 0 ? layout.eventAt(left) - 1 : layout.eventAt(left + span);
    const isWanted = {
      any: () => true,
      lane: (/** @type {number} */ i) => selected === NONE || run.lane[i] === run.lane[from],
      fault: (/** @type {number} */ i) => faultKinds.has(run.kindName(i)),
      wrong: (/** @type {number} */ i) => run.kindName(i) === "property failed" || wrong.includes(i),
    }[stop];
    for (let k = 1; k <= n; k++) {
      const i = stop === "wrong" ? (from + k * by + n) % n : from + k * by; // only the few wrong events form a ring
      if (!run.has(i)) return;
      if (layout.shown?.[i] !== 0 && isWanted(i)) return this.select(i);
    }
  }

  /** Selects the next hit or the one before, round the ends. @param {number} by */
  toHit(by) {
    const { hits, selected } = this.view;
    const at = by > 0 ? lowerBound(hits, selected + 1) : lowerBound(hits, selected) - 1;
    if (hits.length) this.select(hits[(at + hits.length) % hits.length]);
    return true;
  }

  /** The event that one has led to, or NONE. @param {number} i */
  effect(i) {
    const { run, layout } = this.view, m = layout.endOf[i];
    if (m !== NONE && layout.msgFrom[m] === i) return layout.msgTo[m];
    const ending = { "call": "return", "fault begins": "fault ends" }[run.kindName(i)];
    return ending ? effectOf(run, i, ending) : NONE;
  }

  toCause() { this.select(this.view.path[1] ?? NONE); }

  toEffect() { if (this.view.selected !== NONE) this.select(this.effect(this.view.selected)); }

  /** Says how an event stands to the failure. @param {number} i */
  relationToFailure(i) {
    const { run, layout: { failure } } = this.view;
    if (failure === NONE || failure === i) return "";
    const cone = this.failureCones[this.views.indexOf(this.view)] ??= coneOf(run, failure);
    if (inPast(cone, run, i)) return "In the past of the failure.";
    return i < failure ? "Concurrent with the failure." : "After the failure.";
  }

  /** Shows only some events, or all again if that filter is on. @param {Filter} only */
  toggleFilter(only) {
    const { app } = this, { run, selected } = this.view;
    if (only === "all" || only === app.state.only) return app.go({ only: "all", page: null });
    if (only === "hits" ? !this.view.hits.length : selected === NONE) return;
    const e = selected === NONE ? NONE : run.first + selected;
    app.go({ only, e, of: e, page: null, [rangeKey(app.state.run - 1)]: "" });
  }

  toggleBoth() { this.app.go({ screen: "events", both: !this.app.state.both }); }

  toOtherRun() {
    if (!this.comparison) return;
    const index = 2 - this.app.state.run, i = this.partner(this.view.selected);
    const e = i === NONE ? null : this.views[index].run.first + i;
    this.app.go({ run: index + 1, e, only: "all", page: null, [rangeKey(index)]: "" });
  }

  /**
   * @param {View} view @param {number} i @param {number} x @param {number} y
   * @param {string} name is the whole text of a label that is cut.
   */
  hover(view, i, x, y, name) {
    const tip = byId("tip"), { run } = view;
    tip.hidden = i === NONE && name === "";
    if (tip.hidden) return;
    tip.textContent = name ||
      [`#${run.first + i}`, formatClock(run.at[i], 6), who(run, i), describe(run, i)].join(" · ");
    const stage = byId("stage").getBoundingClientRect(), box = view.canvas.getBoundingClientRect();
    const left = box.left - stage.left + x, top = box.top - stage.top + y;
    tip.style.left = Math.max(4, Math.min(left + 14, stage.width - tip.offsetWidth - 6)) + "px";
    tip.style.top = (top + 22 + tip.offsetHeight > stage.height ? top - tip.offsetHeight - 12 : top + 18) + "px";
  }

  /**
   * Returns a painter of the current view. Without a context, it only tells where things are drawn.
   * @param {any} context
   */
  painter(context = null) { return new Painter(this.view, context, this.theme, this.view.width, this.view.height); }

  svg() {
    const context = new SVGContext(this.view.width, this.view.height);
    this.painter(context).paint();
    return context.toString();
  }

  /** Saves the part in view. @param {"svg"|"png"} form */
  save(form) {
    const give = (/** @type {Blob|null} */ blob) => {
      if (!blob) return;
      const href = URL.createObjectURL(blob), name = (this.view.summary.test || "run").replace(/[^\w.-]+/g, "_");
      el("a", { href, download: `${name}.${form}` }).click();
      setTimeout(() => URL.revokeObjectURL(href), 10000);
    };
    if (form === "svg") give(new Blob([this.svg()], { type: "image/svg+xml" }));
    else this.view.canvas.toBlob(give);
  }
}

/** The part of the state that has the range of a run. @param {number} index */
const rangeKey = (index) => index === 0 ? "x" : "x2";

/**
 * Returns a test of the events that a filter shows, or null if it shows all.
 * @param {View} view @param {Filter} filter @param {number} anchor
 * @returns {((i: number) => boolean)|null}
 */
function shownBy({ run, hits }, filter, anchor) {
  if (filter === "hits") {
    const set = new Set(hits);
    return hits.length ? (i) => set.has(i) : null;
  }
  if (filter === "all" || !run.has(anchor)) return null;
  if (filter === "request") {
    const [from, to] = requestOf(run, anchor).map((i) => coneOf(run, i));
    return (i) => inFuture(from, run, i) && inPast(to, run, i);
  }
  const cone = coneOf(run, anchor);
  return filter === "past" ? (i) => inPast(cone, run, i) : (i) => inPast(cone, run, i) || inFuture(cone, run, i);
}

/**
 * Returns the event that is selected at first. That is the failure, unless the test has noticed it only long after the
 * steps of the timeline, as a test that waits for healing does.
 * @param {View} view
 */
function openingEvent({ layout: { failure }, told, wrong, suspects }) {
  const last = Math.max(...told);
  if (!told.length || failure !== NONE && (suspects.size || failure - last <= nearEvents)) return failure;
  return wrong.at(-1) ?? last;
}

/** Returns the first and the last event of the opening view. @param {View} view @returns {[number, number]} */
function openingRange(view) {
  const { run, told, suspects } = view, i = openingEvent(view);
  if (i === NONE) return [0, NONE];
  const causes = whyPath(run, i).map((p) => p.event).filter((cause) => i - cause <= nearEvents);
  const near = told.filter((step) => Math.abs(i - step) <= openingEvents);
  const from = suspects.size ? Math.min(...suspects) - 6 : Math.min(...near.length ? near : [i - 50, ...causes], i);
  return [Math.max(0, from - 3), Math.max(i, ...near)];
}
