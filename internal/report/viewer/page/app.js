// The page as one program. Keys, clicks and the browser's history change its state, and all screens are drawn from it.

import { byId } from "./dom.js";
import { NONE, formatCount, lowerBound, unpackRun } from "./model.js";
import { readContents } from "./contents.js";
import { defaultState, formatAddress, isDiagram, isNavigation, parseAddress, possibleState } from "./address.js";
import { searchRun } from "./query.js";
import { EventsScreen } from "./events.js";
import { TimelineScreen, ValueScreen } from "./steps.js";
import { showHeader } from "./header.js";
import { listKeys, onKey } from "./keys.js";

/** @typedef {import("./address.js").State} State @typedef {import("./model.js").Run} Run */

/** Browsers refuse to write the address more than about twenty times in a second. This is in milliseconds. */
const addressDelay = 60, typingDelay = 250;

export class App {
  /** @param {import("./contents.js").Contents} contents */
  constructor(contents) {
    this.contents = contents;
    this.defaults = defaultState(contents);
    this.state = possibleState(parseAddress(location.hash, this.defaults), contents);
    /** It is empty until the runs are unpacked. The first screen does not wait for that. @type {Run[]} */
    this.runs = [];
    /** The hits of the latest search, in each run. */
    this.found = { query: "", error: "", hits: /** @type {Int32Array[]} */ ([]) };
    this.timeline = contents.story && new TimelineScreen(this, contents.story);
    this.followed = new ValueScreen(this);
    /** It is made when it is first shown. @type {EventsScreen|undefined} */
    this.events = undefined;
    this.searchBox = /** @type {HTMLInputElement} */ (byId("query"));
    this.searchBox.value = this.state.q;
    this.pendingAddress = this.pendingSearch = 0;
    this.listen();
    this.render();
  }

  listen() {
    window.addEventListener("keydown", (e) => onKey(this, e));
    window.addEventListener("popstate", (e) => this.restore(e.state === null));
    for (const b of document.querySelectorAll("button[data-screen]")) {
      b.addEventListener("click", () => this.open(/** @type {any} */ (b).dataset.screen));
    }
    this.searchBox.addEventListener("input", () => {
      clearTimeout(this.pendingSearch);
      this.pendingSearch = setTimeout(() => this.search(), typingDelay);
    });
    byId("search").addEventListener("submit", (e) => {
      e.preventDefault();
      this.searchBox.blur();
      this.toHit(1);
    });
    byId("before").addEventListener("click", () => this.toHit(-1));
    byId("next").addEventListener("click", () => this.toHit(1));
    byId("ask").addEventListener("click", () => this.help());
    byId("theme").addEventListener("click", () => {
      const root = document.documentElement.dataset;
      const isDark = root.theme ? root.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
      root.theme = isDark ? "light" : "dark";
      this.events?.newTheme();
    });
    byId("keys").append(...listKeys());
  }

  /** Changes the state, and shows it. @param {Partial<State>} changes */
  go(changes) {
    const next = possibleState({ ...this.state, ...changes }, this.contents);
    if (isNavigation(this.state, next)) {
      this.writeAddress();
      history.pushState(true, "", formatAddress(next, this.defaults));
    }
    this.enter(next);
  }

  /**
   * Notes a change that a screen already shows, such as the movement of its picture.
   * @param {Partial<State>} changes
   */
  note(changes) {
    Object.assign(this.state, changes);
    this.pendingAddress ||= setTimeout(() => this.writeAddress(), addressDelay);
  }

  /** Shows what the address says, after Back, Forward or an edit. @param {boolean} isEdited */
  restore(isEdited) {
    const next = possibleState(parseAddress(location.hash, this.defaults), this.contents);
    const range = next.run === 2 ? "x2" : "x";
    // Somebody who edits only the number of the event wants to see that event.
    if (isEdited && next.e !== this.state.e && next[range] === this.state[range]) next[range] = "";
    clearTimeout(this.pendingSearch);
    this.enter(next);
  }

  /** @param {State} next */
  enter(next) {
    if (next.q !== this.state.q && next.q !== this.searchBox.value.trim()) this.searchBox.value = next.q;
    this.state = next;
    this.note({});
    this.render();
  }

  /** Entries that the page has written have the state true, which tells them from edited addresses. */
  writeAddress() {
    clearTimeout(this.pendingAddress);
    this.pendingAddress = 0;
    history.replaceState(true, "", formatAddress(this.state, this.defaults));
  }

  /** The screen that is shown. It is undefined while that screen waits for the runs. */
  get screen() {
    if (isDiagram(this.state)) return this.state.screen === "timeline" ? this.timeline : this.followed;
    return this.runs.length ? this.events ??= new EventsScreen(this) : undefined;
  }

  render() {
    const { state } = this;
    document.body.dataset.screen = state.screen;
    byId("told").hidden = state.screen !== "timeline";
    byId("followed").hidden = state.screen !== "value";
    byId("events").hidden = byId("tools").hidden = isDiagram(state);
    for (const b of document.querySelectorAll("button[data-screen]")) {
      const name = b.getAttribute("data-screen");
      b.setAttribute("aria-pressed", String(name === state.screen));
      b.toggleAttribute("hidden", name === "timeline" && !this.timeline);
    }
    showHeader(this.contents, state);
    this.findHits();
    this.screen?.show(state);
    const { error, hits } = this.found, found = hits[state.run - 1];
    byId("hits").className = error ? "wrong" : "";
    byId("hits").textContent = error || (state.q && found ? this.describeHits(found) : "");
  }

  findHits() {
    const query = this.state.q;
    if (this.found.query === query && this.found.hits.length === this.runs.length) return;
    try {
      this.found = { query, error: "", hits: this.runs.map((run) => searchRun(run, query)) };
    } catch (err) {
      const error = err instanceof Error ? err.message : String(err);
      this.found = { query, error, hits: this.runs.map(() => new Int32Array(0)) };
    }
  }

  /** @param {Int32Array} hits */
  describeHits(hits) {
    const count = formatCount(hits.length), screen = this.screen;
    if (!(screen instanceof EventsScreen)) return `${count} found, ${screen?.matches.length || "none"} in this diagram`;
    const at = lowerBound(hits, screen.view.selected);
    return hits[at] === screen.view.selected ? `${formatCount(at + 1)} of ${count}` : `${count} found`;
  }

  /** Searches for what has been typed. */
  search() {
    clearTimeout(this.pendingSearch);
    const q = this.searchBox.value.trim();
    if (q !== this.state.q) this.go({ q, page: null });
  }

  /** Selects the next hit or the one before. If a diagram has none, it goes to all events. @param {number} by */
  toHit(by) {
    this.search();
    if (!this.screen?.toHit(by) && this.found.hits[0]?.length) this.allEvents()?.toHit(by);
  }

  /** Shows a screen. @param {State["screen"]} screen */
  open(screen) {
    this.go({ screen });
    if (screen === "value") this.followed.focus();
  }

  /** Goes from any other screen to the first one, and from there to all events. */
  toggleHome() {
    const home = this.timeline ? "timeline" : this.state.value ? "value" : "events";
    this.go({ screen: this.state.screen === home ? "events" : home });
  }

  /** Leaves a diagram for all events, and returns that screen, unless it still waits for the runs. */
  allEvents() {
    if (isDiagram(this.state)) this.go({ screen: "events" });
    return /** @type {EventsScreen|undefined} */ (this.screen);
  }

  /** Undoes the first of these that applies: a side screen, a filter, the search and the selection. */
  escape() {
    const { screen, only, q } = this.state;
    if (screen === "value") this.go({ screen: this.timeline ? "timeline" : "events" });
    else if (only !== "all" && screen !== "timeline") this.go({ only: "all" });
    else if (screen === "table") this.go({ screen: "events" });
    else if (q) this.go({ q: "" });
    else this.go({ e: NONE, step: null });
  }

  help() { /** @type {HTMLDialogElement} */ (byId("help")).showModal(); }

  /** Unpacks the runs, and shows what has waited for them. */
  async load() {
    const scripts = [...document.querySelectorAll("script[data-run]")];
    this.runs = await Promise.all(scripts.map((script) => unpackRun(script.textContent ?? "")));
    for (const script of scripts) script.remove();
    byId("empty").hidden = true;
    this.render();
    for (const view of this.events?.views ?? []) if (!view.pane.hidden) view.drawNow();
    await this.followed.loading;
  }
}

async function main() {
  const began = performance.now(), app = new App(readContents());
  Object.assign(window, { terrella: app });
  await app.load();
  Object.assign(window, { terrellaReady: performance.now() - began, terrellaDrawn: performance.now() });
}

main().catch((err) => {
  byId("empty").textContent = "This page cannot show its run: " + (err instanceof Error ? err.message : err);
  byId("told").hidden = byId("followed").hidden = true;
  byId("events").hidden = byId("empty").hidden = false;
  console.error(err);
});
