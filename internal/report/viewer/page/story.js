// The story of a failure: the few events that matter, on the lanes of their nodes and in a list beside them. If nodes
// send requests, or the events are many, sequence.js draws it instead.

import { el, svg } from "./dom.js";
import { NONE, formatClock, formatCount } from "./model.js";
import { labels } from "./layout.js";
import { short } from "./text.js";
import { chainLabel } from "./chain.js";
import { clockOf } from "./diagram.js";
import { stepOfEvent, storyMark } from "./requests.js";

/**
 * @typedef {{kind: string, at: number, until?: number, node?: string, also?: string[], peer?: string, peers?: string[], text: string, label?: string, result?: string, place?: string, caller?: string, wrong?: boolean, file?: string, nodes?: string[], first: number, last: number, between?: number, counts?: [number, number], transaction?: string, goroutine?: string, note?: string,
 *   link?: number}} StoryEvent
 * @typedef {{name: string, client?: boolean, up?: [number, number][], writes?: {file: string, at: number, bytes: number, state: string, event: number}[]}} Machine
 * @typedef {{test?: string, seed?: string, again?: string, headline: string, lead?: string, departure?: string[],
 *   events: StoryEvent[], code?: StoryEvent[], serial?: StoryEvent[], rows?: import("./rows.js").RowDifference[],
 *   interleaving?: import("./interleaving.js").Interleaving, data?: string[], stuck?: string, databases?: string[],
 *   twin?: string, contradiction?: string, machines?: Machine[], odds?: {without?: string, fails: number,
 *   of: number}[], steps?: number, marks?: number[][], span?: number, count?: number,
 *   followed?: import("./paths.js").Trail}} Story
 */

/** Cuts a text in its middle. @param {string} s @param {number} most */
export function middle(s, most) {
  if (s.length <= most) return s;
  if (most < 4) return s.slice(0, Math.max(1, most));
  const tail = Math.floor((most - 1) / 3);
  return s.slice(0, most - 1 - tail) + "…" + s.slice(s.length - tail);
}

/** A text in lines of so many characters, at most so many of them. @param {string} s @param {number} width @param {number} most */
function wrap(s, width, most) {
  /** @type {string[]} */
  const lines = [];
  let line = "";
  for (const word of s.split(/\s+/)) {
    if (line && line.length + 1 + word.length > width) {
      lines.push(line);
      line = "";
    }
    line += (line ? " " : "") + word;
  }
  lines.push(line);
  if (lines.length <= most) return lines.map((l) => middle(l, width));
  return [...lines.slice(0, most - 1), lines.slice(most - 1).join(" ")].map((l) => middle(l, width));
}

/** The width of a character, about, in pixels of a font's size. */
const wide = 0.56;

/** The height of a band, in pixels. */
const bandHeight = 16;

/** Returns the sentences that explain a failure. @param {Story} s */
export function storySentences(s) {
  const all = [...s.departure ?? [], s.contradiction, s.stuck, ...s.data ?? [], ...s.databases ?? [], s.twin];
  return all.filter(Boolean).map((sentence) => el("p", { class: "culprit" }, sentence));
}

/** How often the failure occurs in other schedules. @param {Story} story */
function storyOdds(story) {
  const rows = (story.odds ?? []).map((o) => el("div", {}, el("span", {}, o.without ? "Without " + o.without : "As it was"), el("b", { class: o.without && o.fails === 0 ? "good" : "" }, `${o.fails} of ${o.of} fail`)));
  return el("div", { class: "odds" }, el("h2", {}, "In other schedules"), ...rows);
}

/** The lists that stand beside a picture. @param {Story} story */
export function storyAside(story) {
  return [
    story.serial?.length ? [eventList("In a serial order", story.serial)] : [],
    story.code?.length ? [eventList("In the code", story.code)] : [],
    story.odds?.length ? [storyOdds(story)] : [],
  ].flat();
}

/** @param {string} heading @param {StoryEvent[]} events */
function eventList(heading, events) {
  const rows = events.map((e) => el("li", {},
    el("b", {}, e.node ?? e.goroutine ?? (e.kind === "fault" ? "" : "test")), " " + [e.text, e.result].filter(Boolean).join(" → ") + (e.note ? `: ${e.note}` : ""),
    el("i", {}, [formatClock(e.at), storyMark(e), e.place, e.caller && "from " + e.caller]
      .filter(Boolean).join(" · "))));
  return el("div", { class: "code" }, el("h2", {}, heading), el("ul", {}, ...rows));
}

/**
 * Returns the machines of a story, and after them the nodes that a fault strikes or that expose something.
 * @param {Story} story @param {import("./contents.js").Summary} run @returns {Machine[]}
 */
function machinesOf(story, run) {
  const machines = story.machines ?? [], end = story.events[story.events.length - 1].at;
  const names = new Set([...story.events.flatMap((e) => e.nodes ?? []), ...(run.bands ?? []).map((band) => band.node)]);
  for (const m of machines) names.delete(m.name);
  const lives = new Map(Object.entries(run.up ?? {}));
  /** @returns {[number, number][]} */
  const up = (/** @type {string} */ name) => (lives.get(name) ?? []).map(([from, to]) => [from, to < 0 ? end : to]);
  return [...machines, ...[...names].map((name) => ({ name, up: up(name) }))];
}

/** Draws a story as a chart. */
export class StoryView {
  /**
   * @param {Story} story @param {import("./contents.js").Summary} run
   * @param {import("./steps.js").Actions} actions @param {HTMLElement[]} beside
   */
  constructor(story, run, actions, beside) {
    this.story = { ...story, machines: machinesOf(story, run) };
    this.run = run;
    this.actions = actions;
    this.clock = clockOf(run);
    this.steps = story.events.map(stepOfEvent);
    this.opening = this.picked = NONE;
    this.chart = svg("svg", { role: "img", "aria-label": "The events of the timeline, by time and node; the list beside says the same" });
    this.stage = el("div", { class: "chart" }, this.chart);
    this.list = el("ol", { class: "happened" }, ...story.events.map((e, i) => this.item(e, i)));
    const aside = el("div", { class: "beside", tabindex: "0" }, el("h2", {}, "What happened"), this.list, ...beside);
    this.element = el("div", { class: "whole-diagram" }, el("div", { class: "both" }, this.stage, aside), this.foot());
    new ResizeObserver(() => this.draw()).observe(this.stage);
  }

  /** @param {StoryEvent} e @param {number} i */
  item(e, i) {
    const who = e.kind === "fault" ? "" : [e.node, ...(e.also ?? [])].filter(Boolean).join(", ");
    const what = el("span", { class: "what" }, who ? el("b", {}, who) : "", who ? " " : "", i === this.story.events.length - 1 && this.story.headline.endsWith(e.text) ? "the test fails" : e.text);
    const colour = e.wrong ? "wrong" : e.kind === "fault" ? "fault" : "";
    const b = el("button", { type: "button", onclick: () => this.actions.select(i),
      ondblclick: () => this.actions.explore(e.first) },
      el("span", { class: "number " + colour }, String(i + 1)), what);
    if (e.result) what.append(" → ", el("span", { class: e.wrong ? "result wrong" : "result" }, e.result));
    if (e.note) what.append(`: ${e.note}`);
    const until = e.kind === "fault" && e.until ? " to " + this.clock(e.until) : "";
    const when = [this.clock(e.at) + until, storyMark(e), chainLabel(this.run, e)].filter(Boolean).join(" · ");
    b.append(el("span", { class: "when" }, when, e.place ? el("i", {}, e.place) : ""));
    return el("li", {}, b);
  }

  foot() {
    const key = (/** @type {string} */ c, /** @type {string} */ text) => el("span", {}, el("i", { class: c }), text);
    const legend = el("div", { class: "legend" }, key("runs", "process runs"), key("fault", "fault"), key("synced", "on disk, synced"), key("lost", "lost"), key("wrong", "what is wrong"));
    return el("div", { class: "foot" }, this.strip(), legend);
  }

  /** The whole run: when something happened on each node. */
  strip() {
    const { marks = [] } = this.story, w = 240, h = Math.max(1, marks.length) * 4;
    const s = svg("svg", { class: "strip", viewBox: `0 0 ${w} ${h}`, preserveAspectRatio: "none", "aria-hidden": "true" });
    marks.forEach((row, y) => s.append(svg("path", { d: row.map((x) => `M${x * 2} ${y * 4 + 2}h1.6`).join("") })));
    const span = this.story.span || 1, from = this.story.events[0].at, to = this.story.events[this.story.events.length - 1].at;
    s.append(svg("rect", { x: Math.min(w - 3, from / span * w), y: 0, width: Math.max(3, (to - from) / span * w), height: h }));
    return el("div", { class: "whole" }, "whole run", s);
  }

  /** @param {number} selected @param {number[]} matches */
  mark(selected, matches) {
    const items = this.list.querySelectorAll("button");
    items.forEach((item, i) => {
      item.setAttribute("aria-current", String(i === selected));
      item.classList.toggle("hit", matches.includes(i));
    });
    items[selected]?.scrollIntoView({ block: "nearest" });
    this.picked = selected;
    if (!this.chart.firstChild) this.draw();
    // The chart keeps its elements, because a double click needs the same one twice.
    for (const e of this.chart.querySelectorAll("[data-step]")) {
      e.classList.toggle("picked", e.getAttribute("data-step") === String(selected));
    }
  }

  /** Where times are: each event has a column of its own, and time runs evenly between them. */
  columns(left = 0, right = 0) {
    const { events } = this.story, step = (right - left) / events.length;
    const xs = events.map((_, i) => left + step * (i + 0.5));
    return { step, xs, x: (/** @type {number} */ t) => {
      let i = 0;
      while (i < events.length && events[i].at <= t) i++;
      if (i === 0) return Math.max(left, xs[0] - step * 0.4 * Math.min(1, (events[0].at - t) / (events[0].at || 1) + 0.2));
      if (i === events.length) return Math.min(right, xs[i - 1] + (t > events[i - 1].at ? step * 0.4 : 0));
      const from = events[i - 1].at, to = events[i].at;
      return xs[i - 1] + (to > from ? (t - from) / (to - from) : 0) * step;
    } };
  }

  draw() {
    const w = Math.max(320, this.stage.clientWidth), h = Math.max(200, this.stage.clientHeight);
    const { events, machines = [] } = this.story;
    const small = w < 800, size = small ? 11 : 13;
    this.chart.setAttribute("width", String(w));
    this.chart.replaceChildren();
    const most = small ? 11 : 16, names = labels(machines.map((m) => m.name), most);
    const left = Math.min(most, Math.max(4, ...names.map((n) => n.length))) * size * 0.66 + 38, right = w - 14;
    const axis = 44, cols = this.columns(left, right);
    // The failure has a lane of its own if no node has it.
    const last = events.length - 1;
    const testLane = !machines.some((m) => m.name === events[last].node);
    const units = machines.reduce((n, m) => n + (m.writes?.length ? 1.55 : 1), testLane ? 1 : 0);
    const bandsOf = (/** @type {Machine} */ m) => (this.run.bands ?? []).filter((band) => band.node === m.name);
    const banded = machines.reduce((sum, m) => sum + bandsOf(m).length * bandHeight, 0);
    const unit = Math.max(36, (h - axis - 6 - banded) / Math.max(1, units));
    const height = Math.max(h, Math.floor(axis + 6 + banded + units * unit)); // many lanes make the chart scroll
    this.chart.setAttribute("viewBox", `0 0 ${w} ${height}`);
    this.chart.setAttribute("height", String(height));
    /** @type {Map<string, {top: number, y: number, bottom: number, disk: number}>} */
    const lanes = new Map();
    let top = axis;
    machines.forEach((m, i) => {
      const tall = unit * (m.writes?.length ? 1.55 : 1) + bandsOf(m).length * bandHeight, y = top + unit * 0.5;
      lanes.set(m.name, { top, y, bottom: top + tall, disk: top + unit * 1.12 });
      if (i % 2 === 0) this.chart.append(svg("rect", { class: "lane", x: 0, y: top, width: w, height: tall }));
      top += tall;
    });
    if (testLane) lanes.set("", { top, y: top + unit * 0.5, bottom: top + unit, disk: 0 });
    this.axis(cols, height, size);
    for (const m of machines) this.bands(bandsOf(m), lanes.get(m.name).bottom, cols, left - 12, right);
    this.faults(cols, lanes, left, right, size);
    machines.forEach((m, i) => this.machine(m, names[i], /** @type {any} */ (lanes.get(m.name)), cols, left, right, size));
    if (testLane) this.chart.append(svg("text", { class: "name", x: 14, y: top + unit * 0.5 + 5, "font-size": size + 1 }, "test"));
    events.forEach((e, i) => this.event(e, i, lanes, cols, size, unit, right));
  }

  /**
   * Draws what a node exposes at the bottom of its lane.
   * @param {import("./contents.js").Band[]} bands @param {number} bottom @param {ReturnType<StoryView["columns"]>} cols
   * @param {number} left @param {number} right
   */
  bands(bands, bottom, cols, left, right) {
    const first = this.story.events[0].at, last = this.story.events[this.story.events.length - 1].at;
    const x = (/** @type {number} */ at) => at < first ? left : at > last ? right : cols.x(at);
    bands.forEach(({ changes }, k) => changes.forEach((change, n) => {
      const from = x(change.at), width = x(changes[n + 1]?.at ?? Infinity) - from;
      if (!change.label || width <= 0) return;
      const y = bottom - (bands.length - k) * bandHeight - 2, room = Math.floor((width - 8) / (11 * wide));
      const box = { class: "held shade" + change.shade, x: from, y, width, height: bandHeight - 1 };
      this.chart.append(svg("rect", box, svg("title", {}, `${change.label}, since ${this.clock(change.at)}`)));
      if (room < Math.min(4, change.label.length)) return;
      this.chart.append(svg("text", { class: "held", x: from + 4, y: y + 11, "font-size": 11 },
        short(change.label, room)));
    }));
  }

  /** @param {ReturnType<StoryView["columns"]>} cols @param {number} h @param {number} size */
  axis(cols, h, size) {
    const { events } = this.story;
    const room = Math.floor(cols.step / (size * 0.62));
    events.forEach((e, i) => {
      const x = cols.xs[i], g = svg("g", { class: this.picked === i ? "tick picked" : "tick", "data-step": i });
      g.append(svg("line", { x1: x, x2: x, y1: 42, y2: h }));
      let text = this.clock(e.at);
      for (let decimals = 2; text.length > room && decimals >= 0; decimals--) text = formatClock(e.at, decimals);
      g.append(svg("text", { x, y: 18, "text-anchor": "middle", "font-size": size - 1 }, text));
      this.chart.append(g);
      const more = e.between ?? 0, from = i ? cols.xs[i - 1] : Math.max(cols.xs[0] - cols.step, 0);
      if (!more || cols.step < 46) return;
      const fold = svg("text", { class: "fold", x: (from + x) / 2, y: 36, "text-anchor": "middle", "font-size": 10 }, `+ ${formatCount(more)}`, svg("title", {}, `${formatCount(more)} requests and other things happened here. Click to see them.`));
      fold.addEventListener("click", () => this.actions.explore(i ? events[i - 1].last : e.first));
      this.chart.append(fold);
    });
  }

  /**
   * @param {ReturnType<StoryView["columns"]>} cols @param {Map<string, {top: number, y: number, bottom: number, disk: number}>} lanes
   * @param {number} left @param {number} right @param {number} size
   */
  faults(cols, lanes, left, right, size) {
    this.story.events.forEach((e, i) => {
      if (e.kind !== "fault") return;
      const x = cols.xs[i], to = Math.max(x + 16, Math.min(right, cols.x(e.until ?? e.at)));
      const on = (e.nodes ?? []).map((n) => lanes.get(n)).filter((l) => l !== undefined);
      if (!on.length) on.push({ top: 30, y: 0, bottom: Math.max(...[...lanes.values()].map((l) => l.bottom)), disk: 0 });
      for (const l of on) this.chart.append(svg("rect", { class: "fault", x, y: l.top + 2, width: to - x, height: l.bottom - l.top - 4, rx: 4 }));
      const l = on[0], label = e.label || e.text;
      // On the side that has more room.
      const before = x - left, after = right - x, width = Math.floor(Math.max(before, Math.min(after, cols.step * 2.4)) / (size * wide));
      const end = before > cols.step * 2 && after < cols.step * 1.6;
      this.chart.append(svg("text", { class: "faultname", x: end ? x - 15 : x + 15, y: l.top + 15, "font-size": size - 1, "text-anchor": end ? "end" : "start" }, middle(label, width)));
      this.badge(i, x, l.top + 11, "fault");
    });
  }

  /**
   * @param {Machine} m @param {string} name @param {{top: number, y: number, bottom: number, disk: number}} lane @param {ReturnType<StoryView["columns"]>} cols
   * @param {number} left @param {number} right @param {number} size
   */
  machine(m, name, lane, cols, left, right, size) {
    const end = this.story.events[this.story.events.length - 1].at;
    this.chart.append(svg("text", { class: m.client ? "name client" : "name", x: 14, y: lane.y + 5, "font-size": size + 1 }, name, svg("title", {}, m.name)));
    let before = -1;
    for (const [from, to] of m.up ?? []) {
      const a = from <= this.story.events[0].at ? left - 12 : cols.x(from), b = to >= end ? right : Math.max(a + 2, cols.x(to));
      if (before >= 0 && a - before < 8) this.chart.append(svg("path", { class: "gap", d: `M${before} ${lane.y - 9}v18` }));
      else if (before >= 0) this.chart.append(svg("text", { class: "down", x: (a + before) / 2, y: lane.y + 4, "text-anchor": "middle", "font-size": size - 1 }, a - before > 40 ? "down" : ""));
      this.chart.append(svg("rect", { class: "runs", x: before >= 0 ? Math.max(a, before + 4) : a, y: lane.y - 4, width: Math.max(2, b - a), height: 8, rx: 4 }));
      before = b;
    }
    if (before >= 0 && before < right - 1) {
      this.chart.append(svg("path", { class: "gap", d: `M${before} ${lane.y - 9}v18` }), svg("path", { class: "ended", d: `M${before + 4} ${lane.y}H${right}` }));
      if (right - before > 60) this.chart.append(svg("text", { class: "down", x: before + 12, y: lane.y - 7, "font-size": size - 1 }, "its process has ended"));
    }
    if (!m.writes?.length) return;
    this.chart.append(svg("text", { class: "diskname", x: 14, y: lane.disk + 4, "font-size": size - 1 }, "disk"));
    let free = left - 12;
    for (const d of m.writes) {
      const x = Math.max(free, cols.x(d.at) - 6);
      if (x > right - 12) break;
      free = x + 15;
      const what = d.bytes ? `${formatCount(d.bytes)} bytes to ${d.file}` : `new name ${d.file}`;
      this.chart.append(svg("rect", { class: "data " + d.state.replace(" ", "-"), x, y: lane.disk - 6, width: 12,
        height: 12, rx: 2 }, svg("title", {}, `${formatClock(d.at, 6)}: ${what}, ${d.state}`)));
    }
  }

  /** @param {number} i @param {number} x @param {number} y @param {string} kind */
  badge(i, x, y, kind) {
    const g = svg("g", { class: `badge ${kind}${this.picked === i ? " picked" : ""}`, tabindex: "-1" }, svg("circle", { cx: x, cy: y, r: 10 }), svg("text", { x, y: y + 4, "text-anchor": "middle", "font-size": 12 }, String(i + 1)));
    g.setAttribute("data-step", String(i));
    g.addEventListener("click", () => this.actions.select(i));
    g.addEventListener("dblclick", () => this.actions.explore(this.steps[i].event));
    this.chart.append(g);
  }

  /**
   * @param {StoryEvent} e @param {number} i @param {Map<string, {top: number, y: number, bottom: number, disk: number}>} lanes
   * @param {ReturnType<StoryView["columns"]>} cols @param {number} size @param {number} unit @param {number} right
   */
  event(e, i, lanes, cols, size, unit, right) {
    if (e.kind === "fault") return;
    if (e.kind === "missing") e = { ...e, label: "missing: " + (e.label ?? ""), result: undefined };
    const x = cols.xs[i], kind = e.wrong ? "wrong" : "plain", room = Math.floor(cols.step * 0.94 / (size * wide));
    const lane = lanes.get(e.node ?? "") ?? lanes.get("");
    if (!lane) return;
    if (e.kind === "operation" || e.kind === "failure") {
      const failure = e.kind === "failure";
      const text = failure ? "✗ " + e.text : e.text, result = failure ? "" : (e.result ?? "");
      let free = i + 0.5; // columns before that nothing else of this lane is in
      for (let k = i - 1; k >= 0; k--) if (this.story.events[k].kind !== "fault" && lanes.get(this.story.events[k].node ?? "") === lane) { free = i - k - 0.2; break; }
      const width = cols.step * (failure ? Math.max(0.9, Math.min(2.4, free)) : 0.96), fit = Math.floor((width - 22) / (size * 0.63));
      const lines = wrap(text, fit, Math.max(1, Math.floor(unit * 0.75 / (size * 1.4)) - (result ? 1 : 0)));
      if (result) lines.push(middle("→ " + result, fit));
      const height = lines.length * size * 1.35 + 12, a = failure ? Math.min(right, x + cols.step * 0.48) - width : x - width / 2;
      this.chart.append(svg("rect", { class: "box " + kind, x: a, y: lane.y - height / 2, width, height, rx: 6 }));
      lines.forEach((l, n) => this.chart.append(svg("text", { class: "boxed " + kind, x: a + width / 2, y: lane.y - height / 2 + 6 + size * (1 + n * 1.35), "text-anchor": "middle", "font-size": size }, l, svg("title", {}, text))));
      this.badge(i, a + 2, lane.y - height / 2 + 2, kind);
      return;
    }
    const disk = e.kind === "disk" && lane.disk;
    for (const n of e.also ?? []) {
      const other = lanes.get(n);
      if (other) this.badge(i, x, disk ? other.disk - 17 : other.y, kind);
    }
    const y = disk ? lane.disk - 17 : lane.y;
    const lines = wrap(e.label || e.text, room, 2);
    if (e.wrong && e.result) lines.push(...wrap(e.result.split(":")[0], room, 2));
    lines.forEach((l, n) => this.chart.append(svg("text", { class: "label " + kind, x, y: y - 16 - (lines.length - 1 - n) * size * 1.2, "text-anchor": "middle", "font-size": size - 1 }, l)));
    this.badge(i, x, y, kind);
  }
}
