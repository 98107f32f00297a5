// The path of a value that somebody asks for. It is listed as package follow does it, but compared with no others.

/**
 * @typedef {{name: string, value: string}} Field
 * @typedef {object} Step
 * @property {string} kind @property {number} at @property {number} event @property {string} text
 * @property {number} [until] @property {number} [times] @property {string} [result] @property {string} [place]
 * @property {string} [from] @property {string} [to] @property {string[]} [nodes]
 * @property {boolean} [answer] @property {boolean} [related] @property {boolean} [undelivered]
 * @property {boolean} [wrong] @property {Field[]} [fields] @property {Field[]} [reply]
 * @typedef {object} RowChange
 * @property {number} at @property {number} committed @property {string} text @property {string} [transaction]
 * @property {string} [from] @property {string} [statement] @property {string} [place]
 * @property {boolean} [indirect] @property {boolean} [wrong]
 * @typedef {{server: string, name: string, changes: RowChange[], omitted?: number}} Row
 * @typedef {object} Trail
 * @property {string} value @property {string} summary @property {Step[]} steps @property {string} [finding]
 * @property {number} [omitted] @property {Row[]} [rows] @property {string[]} [unread]
 * @typedef {{steps: Step[], omitted?: number, inspections?: number[]}} Index
 */

/** What is looked for: "order 18" is its number. @param {string} value */
const sought = (value) => value.replace(/^[A-Za-z_]+ (?=\d+$)/, "");

/** Matches a value as a whole token: order-1 is not in order-18. @param {string} value */
export function tokenPattern(value) {
  const v = sought(value);
  const before = (/^\w/.test(v) ? "(?<!\\w-?)" : "") + (/^\d/.test(v) ? "(?<!\\d[.:])" : "");
  const after = (/\w$/.test(v) ? "(?!-?\\w)" : "") + (/\d$/.test(v) ? "(?![.:]\\d)" : "");
  return new RegExp(before + "(" + v.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&") + ")" + after);
}

/** The fields in which a number may be the program's. Those in headers are not. */
const dataField = /^(path|body|data|line|row|record|argument|reply|subject|statement|\$\d+)$/;

/** How many steps that are alike are shown, and how many in all. */
const shownAlike = 3, shownSteps = 500;

/** @param {Index} index @param {string} value @returns {Trail} */
export function pathOf(index, value) {
  const pattern = tokenPattern(value), number = /^\d+$/.test(sought(value));
  const has = (/** @type {Field[]} */ fields = []) =>
    fields.some((f) => (!number || dataField.test(f.name)) && pattern.test(f.value));
  /** @type {Step[]} */
  const steps = [];
  /** @type {Map<string, Step[]>} */
  const shown = new Map();
  // A request stands for its answer too.
  const all = index.steps.filter((s) => s.answer && s.reply ? has(s.reply) && !has(s.fields) : has(s.fields));
  const inspections = new Set(index.inspections), others = all.filter((s) => !inspections.has(s.event));
  const found = others.length ? others : all, count = found.length;
  for (const s of found) {
    const key = JSON.stringify([s.kind, s.from, s.to, s.text, s.answer ? "" : s.result]);
    const alike = shown.get(key) ?? [];
    if (alike.length >= (s.answer ? 1 : shownAlike)) {
      const last = alike[alike.length - 1];
      last.times = (last.times ?? 1) + 1;
      last.until = s.at;
      continue;
    }
    steps.push({ ...s });
    shown.set(key, [...alike, steps[steps.length - 1]]);
  }
  let summary = count ? `${value} was seen ${count === 1 ? "once" : count + " times"}.` :
    `${value} is in no message, file or log line of this page.`;
  if (count < all.length) {
    summary += ` That is without ${all.length - count} of the messages that databases exchanged with their own ` +
      "machines, as when Terrella reads their data.";
  }
  if (index.omitted) summary += ` The page lacks the last ${index.omitted} messages, writes and log lines.`;
  return { value, summary, steps: steps.slice(0, shownSteps), omitted: Math.max(0, steps.length - shownSteps) };
}
