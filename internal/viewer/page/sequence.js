// The trail of a value as a sequence diagram. Each step has a row of its own, and the browser wraps its label there.
// So labels never overlap. Everything that comes from a run is set as text.

import { el } from "./panel.js";
import { pathOf, tokenPattern, unpackJSON } from "./paths.js";
import { interleavedSteps } from "./interleaving.js";
import { storyCode, storyHead, storyOdds } from "./story.js";

/** @typedef {import("./paths.js").Step} Step @typedef {import("./paths.js").Trail} Trail */

/** @param {number} ns */
const seconds = (ns) => (ns / 1e9).toFixed(3) + "s";

/** Puts an element between two shares of its parent's width. @param {HTMLElement} e */
function between(e, left = 0, right = 1) {
  e.style.marginLeft = 100 * left + "%";
  e.style.marginRight = 100 * (1 - right) + "%";
  return e;
}

/** The history of a row, as a table. @param {import("./paths.js").Row} row */
function rowHistory(row) {
  const head = el("tr", {}, ...["time", "change", "statement", "committed"].map((name) => el("th", {}, name)));
  const lines = row.changes.map((c) => el("tr", { class: c.wrong ? "wrong" : "" },
    el("td", {}, seconds(c.at)), el("td", {}, c.text),
    c.statement ? el("td", {}, el("b", {}, c.from ?? ""), (c.indirect ? ", during " : ": ") + c.statement + " ",
      el("i", {}, c.place ?? "")) : el("td", {}, "no known statement"),
    el("td", {}, seconds(c.committed) + (c.transaction ? ", transaction " + c.transaction : ""))));
  const more = el("tr", {}, el("td", { colspan: "4" }, `${row.omitted} more`));
  if (row.omitted) lines.splice(lines.length / 2, 0, more);
  const title = el("caption", {}, `The history of ${row.name}, from the log of ${row.server}`);
  return el("table", { class: "history" }, title, head, ...lines);
}

export class SequenceView {
  /**
   * @param {import("./story.js").Story|null} story @param {HTMLElement} place
   * @param {(event?: number) => void} explore @param {(text: string) => void} copy
   */
  constructor(story, place, explore, copy) {
    this.explore = explore;
    this.story = story;
    /** @type {Trail} */
    this.trail = { value: "", summary: "", steps: [] };
    /** The trail that the page came with. @type {Trail|undefined} */
    this.first = undefined;
    /** @type {Promise<import("./paths.js").Index>|undefined} */
    this.index = undefined;
    this.picked = -1;
    this.input = /** @type {HTMLInputElement} */ (el("input", {
      type: "search", "aria-label": "Value to follow", placeholder: "order-18",
      autocomplete: "off", spellcheck: "false",
    }));
    const submit = (/** @type {Event} */ e) => {
      e.preventDefault();
      this.input.blur();
      this.follow(this.input.value.trim());
    };
    const form = el("form", { role: "search", onsubmit: submit }, this.input, el("button", {}, "Follow"));
    this.summary = el("p", { class: "summary", role: "status" });
    this.diagram = el("div", { class: "diagram" });
    this.detail = el("div", { class: "detail" });
    const aside = el("div", { class: "beside", tabindex: "0" }, this.detail);
    if (story?.code?.length) aside.append(storyCode(story));
    if (story?.odds?.length) aside.append(storyOdds(story));
    const all = el("button", { type: "button", class: "noprint", onclick: () => explore() }, "All events (m)");
    place.replaceChildren(
      story ? storyHead(story, copy) : "",
      interleavedSteps(story?.interleaving),
      el("div", { class: "asked" }, this.summary, form, all),
      el("div", { class: "both" }, this.diagram, aside));
  }

  /** @param {string} value */
  async follow(value) {
    if (this.first && (value === "" || value === this.first.value)) this.show(this.first);
    else if (value !== "") this.show(pathOf(await (this.index ??= unpackJSON("carriers")), value));
  }

  /** @param {Trail} trail */
  show(trail) {
    this.trail = trail;
    this.input.value = trail.value;
    this.summary.textContent = trail.summary;
    this.summary.classList.toggle("wrong", Boolean(trail.finding));
    const ends = trail.steps.flatMap((s) => s.answer ? [s.to, s.from] : [s.from, s.to]);
    // A fault needs a lane of its own if it strikes none of these.
    for (const s of trail.steps) if (s.nodes?.every((n) => !ends.includes(n))) ends.push(...s.nodes);
    const nodes = [...new Set(ends)].filter((n) => n !== undefined);
    const names = el("div", { class: "names" }, ...nodes.map((n) => el("b", { title: n }, n)));
    const lines = el("div", { class: "lifelines" }, ...nodes.map(() => el("i")));
    const rows = el("ol", {}, ...trail.steps.map((s, i) => el("li", {}, this.row(s, i, nodes))));
    this.diagram.replaceChildren(names, el("div", { class: "steps" }, lines, rows));
    if (trail.omitted) this.diagram.append(el("p", {}, `terrella replay --follow lists ${trail.omitted} more.`));
    this.diagram.append(...(trail.rows ?? []).map(rowHistory), ...(trail.unread ?? []).map((text) => el("p", {}, text)));
    const decisive = trail.steps.findLastIndex((s) => s.wrong);
    this.pick(decisive >= 0 ? decisive : Math.min(0, trail.steps.length - 1));
  }

  /** @param {Step} s @param {number} i @param {string[]} nodes */
  row(s, i, nodes) {
    const x = (/** @type {string} */ node) => (nodes.indexOf(node) + 0.5) / nodes.length;
    const struck = (s.nodes ?? []).filter((n) => nodes.includes(n));
    const xs = (s.kind === "fault" ? struck.length ? struck : nodes : [s.from ?? "", s.to ?? s.from ?? ""]).map(x);
    const left = Math.min(...xs), right = Math.max(...xs), margin = 0.4 / nodes.length;
    const label = el("span", { class: "label" }, (s.kind === "missing" ? "missing: " : "") + s.text);
    if (s.result) label.append(" → ", el("b", {}, s.result));
    if (s.times) label.append(`, ${s.times} times`);
    if (s.until && seconds(s.until) !== seconds(s.at)) label.append(", until " + seconds(s.until));
    if (s.place) label.append(" ", el("i", {}, s.place));
    // A label takes the side on which it has more room.
    const beyond = s.to ? 0 : margin;
    const words = left <= 1 - right + 1e-9 ? between(el("span", { class: "words" }, label), left - beyond) :
      between(el("span", { class: "words end" }, label), 0, right + beyond);
    const mark = s.kind === "fault" ? between(el("span", { class: "band" }), left - margin, right + margin) :
      between(el("span", { class: s.to ? xs[0] < xs[1] ? "arrow" : "arrow back" : "spot" }), left, right);
    const flags = Object.entries({ wrong: s.wrong, related: s.related, undelivered: s.undelivered, answer: s.answer });
    const classes = ["step", s.kind, ...flags.filter(([, on]) => on).map(([name]) => name)].join(" ");
    return el("button", { type: "button", class: classes, onclick: () => this.pick(i) },
      el("span", { class: "at" }, s.kind === "missing" ? "" : seconds(s.at)),
      el("span", { class: "lanes" }, el("span", { class: "sr" }, this.who(s) + ": "), words, mark));
  }

  /** @param {Step} s */
  who(s) { return s.kind === "fault" ? "Fault" : s.to ? `${s.from} → ${s.to}` : s.from ?? ""; }

  /** Shows all that is known of a step. @param {number} i */
  pick(i) {
    this.picked = i;
    const rows = this.diagram.querySelectorAll("button"), s = this.trail.steps[i];
    rows.forEach((b, n) => b.setAttribute("aria-current", String(n === i)));
    this.detail.replaceChildren();
    if (!s) return;
    rows[i].scrollIntoView({ block: "nearest" });
    const missing = s.kind === "missing";
    this.detail.append(el("h2", {}, this.who(s)), el("p", {}, s.text + (s.result ? " → " + s.result : "")));
    if (missing) this.detail.append(el("p", {}, "The compared paths have this step. This one does not."));
    if (s.related) this.detail.append(el("p", {}, "This step does not carry the value."));
    if (s.place) {
      const code = this.story?.lines?.find((l) => l.where === s.place)?.code;
      const title = missing ? "The line that usually does it" : s.answer ? "The line that asked" : "Source";
      this.detail.append(el("h3", {}, title), el("pre", { class: "source" }, s.place + (code ? "\n" + code : "")));
    }
    this.fields(s.reply ? "Request" : "Contents", s.fields);
    this.fields("Answer", s.reply);
    const explore = el("button", { type: "button", onclick: () => this.explore(s.event) }, "Show its event");
    if (!missing) this.detail.append(explore);
  }

  /** Adds decoded fields to the detail, with the value marked. @param {string} title @param {Step["fields"]} fields */
  fields(title, fields) {
    if (!fields?.length) return;
    const pattern = tokenPattern(this.trail.value);
    const marked = (/** @type {string} */ text) => text.split(pattern).map((t, n) => n % 2 ? el("mark", {}, t) : t);
    const rows = fields.flatMap((f) => [el("dt", {}, f.name), el("dd", {}, ...marked(f.value))]);
    this.detail.append(el("h3", {}, title), el("dl", {}, ...rows));
  }

  /** Goes to the next step. @param {number} by */
  step(by) {
    const n = this.trail.steps.length;
    if (n) this.pick((this.picked + by + n) % n);
  }
}
