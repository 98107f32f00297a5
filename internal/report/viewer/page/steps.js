// The screens that show a diagram of steps: the timeline of the failure, and the path of a value.

import { byId, el } from "./dom.js";
import { NONE, lowerBound } from "./model.js";
import { readIndex } from "./contents.js";
import { differingRows } from "./rows.js";
import { interleavedSteps } from "./interleaving.js";
import { withChain } from "./chain.js";
import { StoryView, storyAside, storySentences } from "./story.js";
import { pathOf } from "./paths.js";
import { stepsOfStory } from "./requests.js";
import { SequenceView, trailView } from "./sequence.js";

/**
 * @typedef {import("./app.js").App} App @typedef {import("./address.js").State} State
 * @typedef {import("./diagram.js").DiagramStep} DiagramStep
 * @typedef {{select: (index: number) => void, explore: (event: number) => void}} Actions are what a mouse can do.
 * @typedef {object} Diagram
 * @property {DiagramStep[]} steps
 * @property {number} opening is the step that is selected at first, or NONE.
 * @property {HTMLElement} element
 * @property {(selected: number, matches: number[]) => void} mark
 */

/** The chart of lanes has a column for each event. More events than this are easier to read as rows. */
const maxColumns = 12;

/** What both screens do with the state and with keys. */
class StepsScreen {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Diagram|undefined} */
    this.diagram = undefined;
    this.selected = NONE;
    /** The steps that the search has found. @type {number[]} */
    this.matches = [];
    /** @type {Actions} */
    this.actions = {
      select: (i) => this.select(i),
      explore: (e) => app.go({ screen: "events", e, only: "all", x: "" }),
    };
  }

  get steps() { return this.diagram?.steps ?? []; }

  /** @param {State} state */
  show({ e, step, q }) {
    const { steps } = this, named = (step ?? 0) - 1;
    if (steps[named] && (e === null || steps[named].event === e)) this.selected = named;
    else this.selected = e === null ? this.diagram?.opening ?? NONE : steps.findIndex((s) => s.event === e);
    this.matches = q ? [...steps.keys()].filter((i) => this.isHit(steps[i], q)) : [];
    this.diagram?.mark(this.selected, this.matches);
  }

  /**
   * A step is a hit if its event is one, or if it says the words of the search.
   * @param {DiagramStep} step @param {string} q
   */
  isHit(step, q) {
    const hits = this.app.found.hits[0] ?? [], i = step.event - this.app.runs[0]?.first;
    if (step.isEvent && hits[lowerBound(hits, i)] === i) return true;
    return [step.text, step.result, step.place].join(" ").toLowerCase().includes(q.toLowerCase());
  }

  /** All events will then open on the step's event. @param {number} i */
  select(i) {
    const e = this.steps[i].event, isFirst = this.steps.findIndex((s) => s.event === e) === i;
    this.app.go({ e, step: isFirst ? null : i + 1, only: "all", x: "" });
  }

  /**
   * Selects the next step that passes a test, round the ends.
   * @param {number} by @param {(i: number) => boolean} isWanted
   */
  selectNext(by, isWanted) {
    const n = this.steps.length, from = this.selected === NONE && by < 0 ? 0 : this.selected;
    const next = this.steps.map((_, k) => (from + (k + 1) * by + n) % n).find(isWanted);
    if (next !== undefined) this.select(next);
    return next !== undefined;
  }

  /** @param {number} by @param {import("./keys.js").Stop} stop */
  move(by, stop) {
    const { steps } = this, current = steps[this.selected];
    this.selectNext(by, (i) => ({
      any: true, lane: !current || steps[i].from === current.from,
      fault: steps[i].kind === "fault", wrong: Boolean(steps[i].wrong),
    })[stop]);
  }

  /** Reports whether the diagram has a hit. @param {number} by */
  toHit(by) { return this.selectNext(by, (i) => this.matches.includes(i)); }
}

export class TimelineScreen extends StepsScreen {
  /** @param {App} app @param {import("./story.js").Story} story */
  constructor(app, story) {
    super(app);
    const run = app.contents.runs[0], events = withChain(story.events, run, (e) => e), place = byId("told");
    const rows = story.rows?.length ? [differingRows(story.rows)] : [];
    if (story.followed) {
      this.diagram = trailView(story.followed, run, this.actions, [...rows, ...storyAside(story)]);
    } else if (events.length > maxColumns || events.some((e) => e.peer)) {
      const steps = stepsOfStory([...story.code ?? [], ...events]);
      this.diagram = new SequenceView(steps, run, this.actions, [...rows, ...storyAside({ ...story, code: [] })]);
    } else {
      this.diagram = new StoryView({ ...story, events }, run, this.actions, [...rows, ...storyAside(story)]);
    }
    const { summary, finding } = story.followed ?? {};
    const verdict = summary ? el("p", { class: finding ? "summary wrong" : "summary" }, summary) : "";
    place.replaceChildren(el("div", { class: "sentences" }, verdict, ...storySentences(story)),
      interleavedSteps(story.interleaving), this.diagram.element);
    place.classList.toggle("onlysteps", Boolean(story.interleaving) && events.length === 1 && !story.code?.length);
  }
}

export class ValueScreen extends StepsScreen {
  /** @param {App} app */
  constructor(app) {
    super(app);
    /** The value whose path is drawn. @type {string|undefined} */
    this.value = undefined;
    /** @type {import("./paths.js").Index|undefined} */
    this.index = undefined;
    /** The index is unpacked when the first value needs it. @type {Promise<void>|undefined} */
    this.loading = undefined;
    this.input = /** @type {HTMLInputElement} */ (byId("value"));
    byId("follow").addEventListener("submit", (e) => {
      e.preventDefault();
      this.input.blur();
      app.go({ value: this.input.value.trim(), e: null, step: null });
    });
  }

  focus() {
    this.input.focus();
    this.input.select();
  }

  /** @param {State} state */
  show(state) {
    if (state.value !== this.value) {
      const trail = this.trailOf(state.value), summary = byId("path");
      this.input.value = state.value;
      this.value = trail && state.value;
      summary.textContent = trail?.summary ?? "Reading the messages …";
      summary.classList.toggle("wrong", Boolean(trail?.finding));
      this.diagram?.element.remove();
      this.diagram = trail && trailView(trail, this.app.contents.runs[0], this.actions, []);
      byId("followed").append(this.diagram?.element ?? "");
    }
    super.show(state);
  }

  /**
   * Returns undefined while the index is unpacked.
   * @param {string} value @returns {import("./paths.js").Trail|undefined}
   */
  trailOf(value) {
    if (value === "") return { value, summary: "Type a value to see where it went.", steps: [] };
    const { asked, story } = this.app.contents, known = [asked, story?.followed].find((t) => t?.value === value);
    if (known || this.index) return known ?? pathOf(this.index, value);
    this.loading ??= readIndex().then((index) => {
      this.index = index;
      this.app.render();
    });
  }
}
