// The panel beside the picture and the table, with all that is known of the selected event.

import { button, el } from "./dom.js";
import { NONE, formatClock, formatCount, formatTime } from "./model.js";
import { troublesBefore, whyPath } from "./causality.js";
import { describe, kindClass, placeOf, short, showBytes, who, wordsOf } from "./text.js";

/** @typedef {import("./events.js").EventsScreen} EventsScreen @typedef {import("./model.js").Run} Run */

const shownCauses = 7, shownTroubles = 14, shownLogLines = 12;

/** @param {string} s */
function cut(s, most = 5000) {
  return s.length > most ? s.slice(0, most) + `… ${formatCount(s.length - most)} characters more` : s;
}

/** @param {string} text */
const block = (text) => el("pre", { tabindex: "0" }, text);

/** @param {[string, string][]} pairs */
const definitions = (pairs) => el("dl", {}, ...pairs.flatMap(([name, value]) =>
  [el("dt", {}, short(name, 60)), el("dd", { tabindex: value.length >= 400 && "0" }, cut(value))]));

/** @param {EventsScreen} screen @param {HTMLElement} aside */
export function fillPanel(screen, aside) {
  const { run, selected: i } = screen.view, key = `${screen.app.state.run} ${i}`;
  if (aside.dataset.shows === key) return;
  aside.dataset.shows = key;
  aside.scrollTop = 0;
  if (i === NONE) {
    aside.replaceChildren(el("section", {}, el("h2", {}, "Nothing is selected"),
      el("p", {}, "Click an event, or step with j and k. Press ? for all keys.")));
    return;
  }
  aside.replaceChildren(eventSection(screen, i), stateSection(run, i), whySection(screen, i), troubleSection(screen),
    ...recordedSections(run, i));
}

/** @param {EventsScreen} screen @param {number} i @param {string} why */
function eventItem(screen, i, why, count = 1) {
  const { run } = screen.view, kind = run.kindName(i);
  const line = el("span", {}, el("span", { class: kindClass(kind) }, kind), " " + short(describe(run, i), 130),
    count > 1 ? ` × ${count}` : "");
  return el("li", {}, el("button", { type: "button", onclick: () => screen.select(i) },
    el("span", { class: "at" }, "#" + (run.first + i)), line,
    el("span", { class: "why" }, [who(run, i), formatClock(run.at[i], 6), why].filter(Boolean).join(" · "))));
}

/**
 * Says what an event does and at which line, and only then how it was recorded.
 * @param {EventsScreen} screen @param {number} i
 */
function eventSection(screen, i) {
  const { run } = screen.view, kind = run.kindName(i), words = wordsOf(run, i), place = placeOf(run, i);
  const heading = el("h2", {}, `Event #${run.first + i}: `, el("span", { class: kindClass(kind) }, kind),
    " on " + who(run, i));
  const isFailure = kind === "property failed";
  const what = isFailure ? block(cut(words[0]?.text ?? run.subject(i))) : el("h3", {}, describe(run, i));
  const fields = words.flatMap((w) => w.fields);
  const link = (/** @type {string} */ text, /** @type {number} */ to) =>
    to === NONE ? "" : button(text, () => screen.select(to));
  const links = el("div", { class: "lines" }, link("Cause (c)", run.cause[i]), link("Effect (e)", screen.effect(i)),
    button("Only this request (r)", () => screen.toggleFilter("request")));
  const relation = screen.relationToFailure(i);
  return el("section", { id: "event" }, heading, what, place ? el("p", { class: "line" }, place) : "",
    fields.length ? definitions(fields) : "", definitions(factsOf(screen.view, i, words.length > 0)),
    relation ? el("p", {}, relation) : "", links);
}

/** @param {import("./view.js").View} view @param {number} i @param {boolean} hasWords @returns {[string, string][]} */
function factsOf({ run, layout }, i, hasWords) {
  /** @type {[string, string][]} */
  const facts = [["when", `${formatClock(run.at[i], 9)}, step ${formatCount(run.step[i])}`]];
  if (run.goroutine[i]) facts.push(["goroutine", String(run.goroutine[i])]);
  const subject = run.subject(i), isFailure = run.kindName(i) === "property failed";
  if (subject && subject !== run.node(i) && !isFailure) facts.push(["subject", subject]);
  for (const { key, value } of run.detail(i)) {
    // A history numbers its clients from 0, and the node's name says which one it is.
    const isShownAbove = hasWords && (key === "message" && isFailure || key === "client" && run.node(i) !== "");
    if (!isShownAbove) facts.push([key, value]);
  }
  const m = layout.endOf[i];
  if (m !== NONE && layout.msgFrom[m] !== NONE) {
    const took = formatTime(run.at[layout.msgTo[m]] - run.at[layout.msgFrom[m]]);
    facts.push(["on its way", took + (layout.msgSlow[m] ? ", five times the usual or more" : "")]);
  }
  return facts;
}

/** @param {EventsScreen} screen @param {number} i */
function whySection(screen, i) {
  const { run } = screen.view, items = whyPath(run, i).slice(1).map((p) => eventItem(screen, p.event, p.why));
  const rest = items.splice(shownCauses);
  // Where a page has no timeline, the run's own account takes its place.
  const hasTimeline = screen.app.timeline && screen.app.state.run === 1;
  const account = !hasTimeline && run.kindName(i) === "property failed" && run.meta.story;
  return el("section", { id: "why" }, account ? el("p", {}, cut(account)) : "",
    el("h2", {}, items.length ? "What came before it" : "Nothing in the record comes before it"),
    el("ol", {}, ...items),
    rest.length ? el("details", {}, el("summary", {}, `${rest.length} steps more`), el("ol", {}, ...rest)) : "");
}

/** @param {EventsScreen} screen */
function troubleSection(screen) {
  const { run, cone } = screen.view, found = cone ? troublesBefore(run, cone) : [];
  return el("section", { id: "trouble" },
    el("h2", {}, found.length ? "Trouble in its past, latest first" : "No trouble in its past"),
    el("ol", {}, ...found.slice(0, shownTroubles).map((f) => eventItem(screen, f.event, "", f.count))),
    found.length > shownTroubles ? `and ${found.length - shownTroubles} kinds more` : "");
}

/** Shows what a node exposes around an event, and its last log lines. @param {Run} run @param {number} i */
function stateSection(run, i) {
  if (run.node(i) === "") return "";
  const states = run.attachmentsWith("state").filter((a) => run.lane[a.event] === run.lane[i]);
  const around = { before: states.findLast((a) => a.event < i), after: states.find((a) => a.event >= i) };
  const parts = Object.entries(around).flatMap(([when, a]) =>
    a ? [el("div", {}, `${when}, at #${run.first + a.event}`), block(showBytes(run.bytes(a)).text)] : []);
  const lines = [], log = run.kindNumber("log");
  for (let j = i; j >= 0 && lines.length < shownLogLines; j--) {
    if (run.kind[j] !== log || run.lane[j] !== run.lane[i]) continue;
    lines.unshift(`${formatClock(run.at[j], 6)}  ${short(run.subject(j), 1000)}`);
  }
  if (lines.length) parts.push(el("div", {}, "logged until then"), block(cut(lines.join("\n"))));
  if (!parts.length) return "";
  return el("section", { id: "state" }, el("h2", {}, `State of ${short(run.node(i), 40)}`), ...parts);
}

/** Shows the bytes of a packet, and whatever else is attached to an event. @param {Run} run @param {number} i */
function recordedSections(run, i) {
  const isArrival = run.kindName(i) === "deliver" && run.cause[i] !== NONE; // the bytes are attached to the sending
  const all = [...run.attachmentsOf(i), ...isArrival ? run.attachmentsOf(run.cause[i]) : []];
  return all.filter((a) => a.key !== "state" && a.key !== "words").map((a) => {
    const { form, text } = showBytes(run.bytes(a));
    const title = `${short(a.key, 60)}, ${formatCount(a.size)} bytes, as ${form}`;
    return el("section", { class: "recorded" }, el("details", { open: a.key === "payload" || a.key === "plain" },
      el("summary", {}, title), block(text)));
  });
}
