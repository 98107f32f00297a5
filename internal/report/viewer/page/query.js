// The search language: terms with a space between, all of which an event has to meet.
//
//	node=b  kind=drop,crash  msg~"AppendEntries"  t>2s  step<=500  bytes>1000  !kind=send  word

import { NONE } from "./model.js";
import { wordsFromCause } from "./text.js";

/**
 * @typedef {{field: string, op: string, values: string[], not: boolean}} Term
 * @typedef {(run: import("./model.js").Run, i: number) => boolean} Test
 */

const termPattern = /\s*(!?)(?:([a-z_]+)\s*(!=|>=|<=|=|~|>|<))?\s*("(?:[^"\\]|\\.)*"|[^\s"]+)/gy;
const units = { ns: 1, us: 1e3, "µs": 1e3, ms: 1e6, s: 1e9, m: 60e9, min: 60e9, h: 3600e9 };

/** @param {string} text @returns {Term[]} */
export function parseQuery(text) {
  /** @type {Term[]} */
  const terms = [];
  termPattern.lastIndex = 0;
  let end = 0;
  for (let m; (m = termPattern.exec(text)); end = termPattern.lastIndex) {
    let value = m[4];
    const quoted = value[0] === '"';
    if (quoted) value = value.slice(1, -1).replace(/\\(.)/g, "$1");
    const field = m[2] ?? "msg", op = m[3] ?? "~";
    terms.push({ field, op: op === "!=" ? "=" : op, values: quoted || op === "~" ? [value] : value.split(","), not: (m[1] === "!") !== (op === "!=") });
  }
  if (text.slice(end).trim() !== "") throw new Error(`cannot read ${text.slice(end).trim()}: a term is a word, or a field, a comparison and a value, such as node=b`);
  return terms;
}

/** A number, or a time in nanoseconds. @param {string} s @param {string} field @returns {number} */
export function parseAmount(s, field) {
  const parts = /^(\d+h)?(\d+m)?([\d.]+s)?$/.exec(s)?.slice(1).filter(Boolean) ?? []; // such as 3h4m5.081s
  if (parts.length > 1) return parts.reduce((sum, part) => sum + parseAmount(part, field), 0);
  const m = /^(-?[0-9]*\.?[0-9]+)([a-zµ]*)$/.exec(s);
  const unit = m && (m[2] === "" ? (field === "t" ? 1e9 : 1) : /** @type {any} */ (units)[m[2]]);
  if (!m || unit === undefined) throw new Error(`${s} is no ${field === "t" ? "time: write 2s, 15ms or 1.5min" : "number"}`);
  return Number(m[1]) * unit;
}

/** @param {number} a @param {string} op @param {number} b */
function compare(a, op, b) {
  return op === "=" ? a === b : op === ">" ? a > b : op === "<" ? a < b : op === ">=" ? a >= b : op === "<=" ? a <= b : false;
}

/** @type {Object<string, (run: import("./model.js").Run, i: number) => number>} */
const numbers = {
  t: (run, i) => run.at[i],
  step: (run, i) => run.step[i],
  n: (run, i) => run.first + i,
  event: (run, i) => run.first + i,
  start: (run, i) => run.incarnation[i],
  goroutine: (run, i) => run.goroutine[i],
  cause: (run, i) => run.cause[i] === NONE ? NaN : run.first + run.cause[i],
};

/** @type {Object<string, (run: import("./model.js").Run, i: number) => string>} */
const texts = {
  node: (run, i) => run.node(i) || "test",
  kind: (run, i) => run.kindName(i),
  conn: (run, i) => run.string(run.text[i]),
  subject: (run, i) => run.subject(i),
};

/** @param {Term} term @returns {Test} */
function testOf({ field, op, values }) {
  if (field in numbers) {
    if (op === "~") throw new Error(`${field} is a number: compare it by =, <, > and so on`);
    const wanted = values.map((v) => parseAmount(v, field));
    return (run, i) => wanted.some((w) => compare(numbers[field](run, i), op, w));
  }
  if (field === "op") field = "subject";
  if (field === "msg") return textTest(values[0], op);
  if (field in texts) {
    if (op !== "=" && op !== "~") throw new Error(`${field} is a text: compare it by = or ~`);
    const lower = values.map((v) => v.toLowerCase());
    const ok = (/** @type {string} */ s) => lower.some((v) => op === "=" ? s.toLowerCase() === v : s.toLowerCase().includes(v));
    if (field === "node" || field === "kind") {
      // There are few of these: each is looked at once.
      const verdicts = new Int8Array(1 << 16), isNode = field === "node";
      return (run, i) => (verdicts[isNode ? run.lane[i] : run.kind[i]] ||= ok(texts[field](run, i)) ? 1 : -1) > 0;
    }
    return (run, i) => ok(texts[field](run, i));
  }
  return (run, i) => {
    if (!run.shapes[run.shape[i]].some((a) => a.key === field)) return false;
    const value = run.attr(i, field);
    return values.some((v) => {
      if (op === "~") return value.toLowerCase().includes(v.toLowerCase());
      return op === "=" ? value === v : compare(Number(value), op, parseAmount(v, field));
    });
  };
}

/** These attachments hold numbers and stacks, which people don't look for. */
const unsearched = new Set(["offset", "callers", "finding", "wanted", "call"]);

/**
 * Whether a text is in the kind of an event, its subject, its line, its attributes, its words or its other attachments.
 * @param {string} value @param {string} op @returns {Test}
 */
function textTest(value, op) {
  if (op !== "~" && op !== "=") throw new Error("msg is a text: compare it by = or ~");
  const wanted = value.toLowerCase();
  const ok = (/** @type {string} */ s) => op === "=" ? s.toLowerCase() === wanted : s.toLowerCase().includes(wanted);
  /** @type {Uint8Array|undefined} */
  let found;
  return (run, i) => (found ??= findText(run, ok, wanted))[i] === 1;
}

/**
 * Marks the events that have a text. Most texts recur, so each is looked at once.
 * @param {import("./model.js").Run} run @param {(text: string) => boolean} ok @param {string} wanted
 */
function findText(run, ok, wanted) {
  const found = new Uint8Array(run.length), inWords = new Uint8Array(run.length);
  const verdicts = new Int8Array(run.stringFrom.length);
  const has = (/** @type {number} */ id) => id !== NONE && (verdicts[id] ||= ok(run.string(id)) ? 1 : -1) > 0;
  for (const k of attachmentsToSearch(run, wanted)) {
    const a = run.attachment(k), text = unsearched.has(a.key) ? "" : run.textOf(a);
    if (!ok(text) && !(a.key === "words" && ok(text.split("\0", 1)[0]))) continue;
    found[a.event] = 1;
    if (a.key === "words") inWords[a.event] = 1;
  }
  const inKind = run.kinds.map(ok), causeKind = run.kinds.map((kind) => run.kindNumber(wordsFromCause[kind]));
  const mayBeInSerial = /\/|^\d+$/.test(wanted); // a subject's number is stored apart from its text
  for (let i = 0; i < run.length; i++) {
    const kind = run.kind[i], cause = run.cause[i];
    const inherits = cause !== NONE && inWords[cause] === 1 && run.kind[cause] === causeKind[kind];
    if (inherits || inKind[kind] || has(run.text[i]) || has((run.placeText[i] ?? 0) - 1)) found[i] = 1;
    else if (mayBeInSerial && run.serial[i] !== NONE && ok(run.subject(i))) found[i] = 1;
    else if (run.hasText(i, has)) found[i] = 1;
  }
  return found;
}

/**
 * Returns the numbers of the attachments that may have a text. Comparing bytes is much quicker than decoding them all,
 * but it can ignore case only in ASCII.
 * @param {import("./model.js").Run} run @param {string} wanted
 * @returns {Iterable<number>}
 */
function attachmentsToSearch({ data, attachedFrom, attachedEvent }, wanted) {
  if (!/^[ -~]+$/.test(wanted)) return attachedEvent.keys();
  const caseBit = 0x20, pattern = Uint8Array.from(wanted, (c) => c.charCodeAt(0) | caseBit), candidates = [];
  for (let k = 0; k < attachedEvent.length; k++) {
    let matched = 0;
    for (let at = attachedFrom[k], end = attachedFrom[k + 1] - pattern.length; at <= end; at++) {
      for (matched = 0; matched < pattern.length && (data[at + matched] | caseBit) === pattern[matched];) matched++;
      if (matched === pattern.length) break;
    }
    if (matched === pattern.length) candidates.push(k);
  }
  return candidates;
}

/** The test serves one run only. @param {string} text @returns {Test} */
function compileQuery(text) {
  const tests = parseQuery(text).map((term) => {
    const test = testOf(term);
    return term.not ? (/** @type {import("./model.js").Run} */ run, /** @type {number} */ i) => !test(run, i) : test;
  });
  return (run, i) => {
    for (const test of tests) if (!test(run, i)) return false;
    return true;
  };
}

/** The events that meet a query. @param {import("./model.js").Run} run @param {string} text */
export function searchRun(run, text) {
  if (text.trim() === "") return new Int32Array(0);
  const test = compileQuery(text);
  const hits = [];
  for (let i = 0; i < run.length; i++) if (test(run, i)) hits.push(i);
  return Int32Array.from(hits);
}
