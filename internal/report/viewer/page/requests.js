// The events of a story as the steps of a sequence diagram.

/** @typedef {import("./story.js").StoryEvent} StoryEvent @typedef {import("./diagram.js").DiagramStep} DiagramStep */

/** These kinds of steps have no event of their own. They carry the number of one nearby. */
const betweenEvents = new Set(["missing", "error", "change", "branch", "cut off", "wait", "ended"]);

/** @param {{kind: string}} step */
export const isEvent = (step) => !betweenEvents.has(step.kind);

/** How often an event occurs in this run and in its twin, if it is told for that. @param {StoryEvent} e */
export function storyMark(e) {
  if (e.counts) return `${e.counts[0]} vs ${e.counts[1]}` + (e.link ? ` without fault ${e.link}` : "");
  return e.transaction ? `transaction ${e.transaction}` : e.node && e.goroutine;
}

/** @param {StoryEvent} e @returns {DiagramStep} */
export function stepOfEvent(e) {
  const words = e.peer ? e.text.slice(e.text.indexOf(e.peer + ": ") + e.peer.length + 2) : e.text;
  return {
    kind: e.kind, at: e.at, event: e.first, isEvent: isEvent(e), result: e.result, wrong: e.wrong,
    text: e.kind === "failure" ? "the test fails" : words + (e.note ? ": " + e.note : ""),
    from: e.kind === "fault" ? undefined : e.node ?? "test", to: e.peer, nodes: e.nodes, answer: e.kind === "response",
    place: [e.place, e.caller].filter(Boolean).join(", from "), until: e.kind === "fault" ? e.until : undefined,
    actor: [storyMark(e), ...(e.also ?? []).map((node) => "also " + node)].filter(Boolean).join(", "),
  };
}

/**
 * Returns the steps of some events in the order in which they happened. If anything lies between a request and its
 * response, the response is a step of its own. @param {StoryEvent[]} events @returns {DiagramStep[]}
 */
export function stepsOfStory(events) {
  const steps = events.flatMap((e) => {
    const step = stepOfEvent(e), until = e.until ?? e.at;
    if (!e.peer || !events.some((other) => e.at < other.at && other.at < until)) return [step];
    const response = { ...step, at: until, event: e.last, from: step.to, to: step.from, text: e.result ?? "", answer: true };
    return [{ ...step, result: undefined }, { ...response, result: undefined, place: undefined }];
  });
  const isLast = (/** @type {DiagramStep} */ s) => Number(s.kind === "failure");
  return steps.sort((a, b) => isLast(a) - isLast(b) || a.at - b.at || (a.event ?? 0) - (b.event ?? 0));
}
