// What the page opens on: the trail of a value, the story of the failure, or all events.

import { el } from "./panel.js";
import { unpackJSON } from "./paths.js";
import { RequestsView, hasRequests } from "./requests.js";
import { SequenceView } from "./sequence.js";
import { StoryView, readStory } from "./story.js";

/**
 * Shows the trail or the story, if the page has one, and lets people go between them and all events.
 * @param {(event?: number) => Promise<void>} showEvents @param {(text: string) => void} copy
 */
export async function openPage(showEvents, copy) {
  const part = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
  const told = part("told"), followed = part("followed"), back = part("back");
  const story = readStory();
  /** @type {import("./paths.js").Trail|undefined} */
  const trail = await unpackJSON("trail") ?? undefined;
  /** Where the key m leads back to. @type {HTMLElement|null} */
  let home = trail ? followed : story ? told : null;
  const show = (/** @type {HTMLElement|null} */ place) => {
    told.hidden = place !== told;
    followed.hidden = place !== followed;
    document.body.classList.toggle("telling", place !== null);
    home = place ?? home;
    back.hidden = home === null;
  };
  const explore = (/** @type {number|undefined} */ event = undefined) => {
    show(null);
    return showEvents(event);
  };
  show(home);
  const sequence = new SequenceView(story, followed, explore, copy);
  sequence.first = trail;
  sequence.show(trail ?? { value: "", summary: "Type a value to see where it went.", steps: [] });
  const ask = () => {
    show(followed);
    sequence.input.focus();
    sequence.input.select();
  };
  part("follow").addEventListener("click", ask);
  back.addEventListener("click", () => show(home));
  // A story that follows a value is its trail.
  const view = story && !story.followed ? new (hasRequests(story) ? RequestsView : StoryView)(story, told, explore, copy) : null;
  if (view) {
    const button = (/** @type {string} */ text, /** @type {() => void} */ onclick) =>
      el("button", { type: "button", class: "noprint", onclick }, text);
    told.querySelector(".foot")?.append(button("Follow a value", ask));
    followed.querySelector(".asked")?.append(button("Timeline", () => show(told)));
  }
  window.addEventListener("keydown", (e) => {
    const { tagName } = /** @type {HTMLElement} */ (e.target);
    if (e.ctrlKey || e.metaKey || e.altKey || tagName === "INPUT" || document.querySelector("dialog[open]")) return;
    const shown = !followed.hidden ? sequence : told.hidden ? null : view;
    if (e.key === "m" && shown) explore();
    else if (e.key === "m") show(home);
    else if (!shown) return;
    else if (e.key === "/") ask();
    else if (e.key === "j" || e.key === " " && tagName !== "BUTTON") shown.step(1);
    else if (e.key === "k") shown.step(-1);
    else return;
    e.preventDefault();
    e.stopImmediatePropagation(); // all events have keys of their own
  });
  Object.assign(window, { terrellaStory: view, terrellaTrail: sequence });
  if (!home || location.hash.length > 1) await explore(); // an address names a part of all events
}
