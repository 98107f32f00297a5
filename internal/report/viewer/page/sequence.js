// The trail of a value as a sequence diagram, with the details of one step beside it.

import { el } from "./panel.js";
import { parties, seconds, sequenceDiagram } from "./diagram.js";
import { pathOf, tokenPattern, unpackJSON } from "./paths.js";
import { interleavedSteps } from "./interleaving.js";
import { storyAside, storyHead } from "./story.js";

/** @typedef {import("./paths.js").Step} Step @typedef {import("./paths.js").Trail} Trail */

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
    const aside = el("div", { class: "beside", tabindex: "0" }, this.detail, ...(story ? storyAside(story) : []));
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
    this.diagram.replaceChildren(...sequenceDiagram(trail.steps, (i) => this.pick(i)));
    if (trail.omitted) this.diagram.append(el("p", {}, `terrella replay --follow lists ${trail.omitted} more.`));
    this.diagram.append(...(trail.rows ?? []).map(rowHistory), ...(trail.unread ?? []).map((text) => el("p", {}, text)));
    const decisive = trail.steps.findLastIndex((s) => s.wrong);
    this.pick(decisive >= 0 ? decisive : Math.min(0, trail.steps.length - 1));
  }

  /** Shows all that is known of a step. @param {number} i */
  pick(i) {
    this.picked = i;
    const rows = this.diagram.querySelectorAll("button"), s = this.trail.steps[i];
    rows.forEach((b, n) => b.setAttribute("aria-current", String(n === i)));
    this.detail.replaceChildren();
    if (!s) return;
    rows[i].scrollIntoView({ block: "nearest" });
    const missing = s.kind === "missing";
    this.detail.append(el("h2", {}, parties(s)), el("p", {}, s.text + (s.result ? " → " + s.result : "")));
    if (missing) this.detail.append(el("p", {}, "The compared paths have this step. This one does not."));
    if (s.related) this.detail.append(el("p", {}, "This step does not carry the value."));
    if (s.place) {
      const title = missing ? "The line that usually does it" : s.answer ? "The line that asked" : "Source";
      this.detail.append(el("h3", {}, title), el("pre", { class: "source" }, s.place));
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
