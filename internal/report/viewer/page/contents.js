// What the page holds besides its runs. The file contents.go writes it, and describes the fields.

/**
 * @typedef {import("./story.js").StoryEvent} StoryEvent
 * @typedef {{event: number, at: number, label: string, shade: number}} Change
 * @typedef {{node: string, field: string, changes: Change[]}} Band
 * @typedef {object} Summary
 * @property {string} name @property {string} [test] @property {string} [seed] @property {string} [again]
 * @property {string} [headline] @property {number} count @property {number} span
 * @property {StoryEvent[]} [chain] @property {Band[]} [bands]
 * @property {number} [links] @property {Object<string, [number, number][]>} [up]
 * @typedef {object} Contents
 * @property {import("./story.js").Story} [story] @property {import("./paths.js").Trail} [asked]
 * @property {Summary[]} runs @property {boolean} [both] @property {string} [overview]
 */

import { fromBase64, gunzip } from "./model.js";

/** @returns {Contents} */
export function readContents() {
  return JSON.parse(new TextDecoder().decode(fromBase64(document.body.dataset.contents ?? "")));
}

/** @returns {Promise<import("./paths.js").Index>} */
export function readIndex() { return gunzip(document.getElementById("carriers")?.textContent ?? "").json(); }
