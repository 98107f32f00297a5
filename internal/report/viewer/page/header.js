// The header, which all screens share: what went wrong, in which run, and how to repeat it.

import { button, byId, el } from "./dom.js";
import { formatClock, formatCount } from "./model.js";

const screenNames = { timeline: "", events: "All events", table: "Table", value: "Follow a value" };
const copyLabel = "Copy the command that repeats it";

/** @param {import("./contents.js").Contents} contents @param {import("./address.js").State} state */
export function showHeader(contents, state) {
  const run = contents.runs[state.run - 1], head = byId("head");
  const headline = run.headline ?? "No property failed in these events.";
  const screen = state.screen === "value" && state.value ? "Follow " + state.value : screenNames[state.screen];
  document.title = [screen, run.headline, run.test || "Terrella"].filter(Boolean).join(" · ");
  if (head.dataset.run === String(state.run)) return;
  head.dataset.run = String(state.run);
  head.className = run.headline ? "failed" : "held";
  const lead = state.run === 1 && contents.story?.lead;
  const isNamed = contents.runs.length > 1 || contents.overview;
  const facts = [
    isNamed && run.name, run.test, run.seed && "seed " + run.seed,
    formatCount(run.count) + (run.count === 1 ? " event" : " events"), formatClock(run.span),
  ];
  head.replaceChildren(
    el("div", { class: "headline" }, el("h1", {}, headline), lead ? el("p", {}, lead) : ""),
    el("div", { class: "meta" },
      contents.overview ? el("a", { href: contents.overview, class: "noprint" }, "Overview of the test") : "",
      run.again ? copyButton(run.again) : "",
      el("div", {}, facts.filter(Boolean).join(" · "))));
}

/** If the clipboard may not be used, the button shows the command, to be copied by hand. @param {string} command */
function copyButton(command) {
  const copy = button(copyLabel, async () => {
    try {
      await navigator.clipboard.writeText(command);
    } catch {
      byId("copytext").textContent = command;
      /** @type {HTMLDialogElement} */ (byId("copydialog")).showModal();
      return;
    }
    copy.style.minWidth = copy.offsetWidth + "px";
    copy.textContent = byId("live").textContent = "Copied";
    setTimeout(() => { copy.textContent = copyLabel; }, 2500);
  }, { id: "copy", class: "noprint", title: command });
  return copy;
}
