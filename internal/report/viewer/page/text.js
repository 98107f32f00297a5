// How an event is said in words, and how payloads are shown.

import { NONE } from "./model.js";
import { diskKinds, labels } from "./layout.js";

/** A text that may be of any length, cut. @param {string} s @param {number} most */
export function short(s, most) { return s.length > most ? s.slice(0, most - 1) + "…" : s; }

/** The sender in the name of a packet or connection. @param {string} subject */
export function senderOf(subject) {
  const m = /^\S+ (.+?)(?::\d+)?->/.exec(subject);
  return m ? m[1].replace(/^\[|\]$/g, "") : "";
}

/** The receiver in the name of a packet or connection. @param {string} subject */
export function receiverOf(subject) {
  const m = /->(.+?)(?::\d+)?(?:#\d+)?(?:\/\d+)?$/.exec(subject);
  return m ? m[1].replace(/^\[|\]$/g, "") : "";
}

/** These kinds of events have the words of their causes: of a packet's sending, a call, or a fault's beginning. */
export const wordsFromCause = { "deliver": "send", "drop": "send", "return": "call", "fault ends": "fault begins" };

/**
 * Returns what an event does in the words of the timeline, as words.go has attached them.
 * @param {import("./model.js").Run} run @param {number} i
 */
export function wordsOf(run, i) {
  const cause = run.cause[i], inherits = cause !== NONE && wordsFromCause[run.kindName(i)] === run.kindName(cause);
  return run.attachmentsOf(inherits ? cause : i).filter((a) => a.key === "words").map((a) => {
    const [text, result = "", place = "", ...rest] = run.textOf(a).split("\0");
    /** @type {[string, string][]} */
    const fields = [];
    for (let k = 0; k < rest.length; k += 2) fields.push([rest[k], rest[k + 1]]);
    return { text, result, place, fields };
  });
}

/** The words of an event in one line, or "". @param {import("./model.js").Run} run @param {number} i */
export function said(run, i) {
  return wordsOf(run, i).map(({ text, result }) => result ? `${text} → ${result}` : text).join("; ");
}

/** The line of the program that an event comes from, or "". @param {import("./model.js").Run} run @param {number} i */
export function placeOf(run, i) { return wordsOf(run, i).find((w) => w.place)?.place ?? run.place(i); }

/** A line about an event. It does not repeat the kind. @param {import("./model.js").Run} run @param {number} i */
export function describe(run, i) {
  const kind = run.kindName(i), subject = run.subject(i), words = said(run, i), most = 300;
  if (kind === "property failed") return short((words || subject).split("\n")[0], most);
  if (words && kind === "send") return short(`to ${receiverOf(subject)}: ${words}`, most);
  if (words && kind === "deliver") return short(`from ${senderOf(subject)}: ${words}`, most);
  if (words && kind !== "drop") return short(words, most);
  const isBare = (/** @type {string} */ key) => key === "reason" || key === "how" || key === "packet";
  const detail = run.detail(i).map((a) => (isBare(a.key) ? "" : short(a.key, 40) + " ") + short(a.value, 200));
  const text = words || (subject === run.node(i) ? "" : short(subject, most));
  return short(detail.length ? `${text} (${detail.join(", ")})`.trim() : text, most);
}

/** Who it happened on. @param {import("./model.js").Run} run @param {number} i */
export function who(run, i) {
  const node = labels([run.node(i)], 40)[0];
  return node === "" ? "test" : run.incarnation[i] ? `${node}, start ${run.incarnation[i] + 1}` : node;
}

/** The style class of a kind. @param {string} kind */
export function kindClass(kind) {
  if (diskKinds.has(kind) && kind !== "lost") return "k k-disk";
  if (kind.startsWith("property failed")) return "k k-failed";
  if (kind.startsWith("fault")) return "k k-fault";
  if (kind === "call" || kind === "return") return "k k-op";
  if (kind === "restart") return "k k-start";
  return "k k-" + kind.replace(/ .*/, "");
}

/** Bytes as text if they are some, JSON indented; else as a dump. @param {Uint8Array} bytes */
export function showBytes(bytes, most = 4096) {
  const head = bytes.subarray(0, most), cut = bytes.length > most ? `\n… ${bytes.length - most} bytes more` : "";
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(bytes.length > most ? head.subarray(0, most - 3) : head);
    if (!/[\u0000-\u0008\u000e-\u001f]/.test(text)) {
      if (/^\s*[{[]/.test(text) && !cut) {
        try { return { form: "JSON", text: JSON.stringify(JSON.parse(text), null, 2) }; } catch { /* it only looks like JSON */ }
      }
      return { form: "text", text: text + cut };
    }
  } catch { /* no text */ }
  let out = "";
  for (let at = 0; at < head.length; at += 16) {
    const part = [...head.subarray(at, at + 16)];
    out += at.toString(16).padStart(6, "0") + "  " + part.map((b) => b.toString(16).padStart(2, "0")).join(" ").padEnd(48) + " " + part.map((b) => b >= 32 && b < 127 ? String.fromCharCode(b) : "·").join("") + "\n";
  }
  return { form: "bytes", text: out.trimEnd() + cut };
}
