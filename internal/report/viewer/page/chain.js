// The faults of a run. Each diagram shows them, whatever else it is about.

/**
 * @typedef {import("./contents.js").Summary} Summary @typedef {import("./story.js").StoryEvent} StoryEvent
 * @typedef {{kind: string, at: number, first?: number, event?: number}} Timed is an event of a story, or a step.
 */

/** A run with more faults than this has not been minimized. A diagram then keeps the faults that it has. */
const maxChain = 60;

/** @param {Timed} item */
const numberOf = (item) => item.first ?? item.event ?? 0;

/**
 * Returns a list with the faults that it lacks, each at its time.
 * @template {Timed} T @param {T[]} items @param {Summary} run @param {(e: StoryEvent) => T} convert @returns {T[]}
 */
export function withChain(items, run, convert) {
  const isFault = (/** @type {StoryEvent} */ fault) => (/** @type {T} */ item) =>
    item.kind === "fault" && numberOf(item) === fault.first;
  const { chain = [] } = run;
  const lacking = chain.length > maxChain ? [] : chain.filter((fault) => !items.some(isFault(fault)));
  const all = [...items];
  for (const e of lacking) {
    const next = all.findIndex((item) =>
      item.kind === "failure" || item.at > e.at || item.at === e.at && numberOf(item) > e.first);
    all.splice(next < 0 ? all.length : next, 0, convert(e));
  }
  return all;
}

/**
 * Returns words such as "fault 2 of 3" for a link of the chain, and else "".
 * @param {Summary} run @param {Timed} item
 */
export function chainLabel({ chain = [], links }, item) {
  const link = item.kind === "fault" && chain.find((fault) => fault.first === numberOf(item))?.link;
  return link ? `fault ${link} of ${links}` : "";
}
