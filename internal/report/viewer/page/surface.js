// What is drawn on: where events are in pixels, lines, texts.

import { inFuture, inPast } from "./causality.js";

export const GUTTER = 124, RULER = 24;
const DETAIL = 1500; // events in view up to which each is drawn
export const MESSAGES = 500, FEW = 220; // messages drawn at most, and where they are too many to tell apart
export const font = 'system-ui, -apple-system, "Segoe UI", "Noto Sans", "DejaVu Sans", sans-serif';
export const mono = 'ui-monospace, "DejaVu Sans Mono", monospace';

/**
 * @typedef {Object<string, string>} Theme
 * @typedef {{text: string, x: number, y: number, colour: string, room: number, halo: boolean, rank: number}} Label
 */

/** Where labels would overlap, the one with the higher rank is drawn. */
export const rank = { message: 0, event: 1, mark: 2, span: 3, wrong: 4, number: 5 };

const labelFont = "11px " + font, labelHeight = 12;
const ruler = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));
ruler.font = labelFont;

/** The width of a label, in pixels. @param {string} text */
export const widthOf = (text) => ruler.measureText(text).width;

/** The colours of the page. @returns {Theme} */
export function readTheme() {
  const style = getComputedStyle(document.documentElement);
  /** @type {Theme} */
  const t = {};
  for (const k of ["bg", "panel", "edge", "ink", "soft", "faint", "lane", "line", "msg", "quiet", "loss", "fault",
    "faultbg", "disk", "op", "opbg", "good", "bad", "past", "future", "hit", "select", "down",
    "shade0", "shade1", "shade2", "shade3", "shade4", "shade5", "shade6"])
    t[k] = style.getPropertyValue("--" + k).trim();
  return t;
}

/** A frame of a view: what of the run is in it, and where. */
export class Surface {
  /** @param {import("./view.js").View} view @param {CanvasRenderingContext2D} ctx @param {Theme} theme @param {number} w @param {number} h */
  constructor(view, ctx, theme, w, h) {
    this.view = view;
    this.layout = view.layout;
    this.run = view.run;
    this.ctx = ctx;
    this.theme = theme;
    this.w = w;
    this.h = h;
    this.lo = this.layout.eventAt(view.left);
    this.hi = this.layout.eventAt(view.left + (w - GUTTER) / view.scale);
    this.top = RULER - view.scrollTop;
    /** The labels that wait to be drawn. @type {Label[]} */
    this.labels = [];
    this.drawn = { events: 0, messages: 0, lost: 0, labels: 0, detailed: this.hi - this.lo <= DETAIL };
  }

  /** @param {number} i */
  x(i) { return GUTTER + (this.layout.pos[i] - this.view.left) * this.view.scale; }

  /** @param {number} i */
  y(i) { return this.layout.yOf(i) + this.top; }

  /** @param {number} i */
  hidden(i) { return this.layout.shown !== null && this.layout.shown[i] === 0; }

  /** @param {number} x1 @param {number} y1 @param {number} x2 @param {number} y2 */
  line(x1, y1, x2, y2) {
    this.ctx.beginPath();
    this.ctx.moveTo(x1, y1);
    this.ctx.lineTo(x2, y2);
    this.ctx.stroke();
  }

  /**
   * Asks for a text, which is cut to fit. All labels are drawn at the end, so that none covers another.
   * @param {string} text @param {number} x @param {number} y @param {string} colour @param {number} room
   */
  label(text, x, y, colour, room, halo = false, importance = halo ? rank.mark : rank.span) {
    if (room < 18 || x > this.w || x < GUTTER || y < 0 || y > this.h + labelHeight) return;
    this.labels.push({ text: text.slice(0, 200), x, y, colour, room, halo, rank: importance });
  }

  drawLabels() {
    const { ctx } = this;
    /** @type {{x: number, y: number, end: number}[]} */
    const taken = [];
    ctx.font = labelFont;
    ctx.strokeStyle = this.theme.bg;
    ctx.lineWidth = 3;
    ctx.lineJoin = "round";
    for (const { text, x, y, colour, room, halo } of this.labels.sort((a, b) => b.rank - a.rank)) {
      let free = Math.min(room, this.w - x);
      for (const t of taken) if (Math.abs(t.y - y) < labelHeight && t.end + 3 > x) free = Math.min(free, t.x - x - 4);
      let fitted = text, width = free > 0 ? widthOf(text) : Infinity;
      for (let length = text.length; width > free && length > 4;) {
        length = Math.min(length - 1, Math.floor(length * free / width));
        fitted = text.slice(0, Math.max(4, length)) + "…";
        width = widthOf(fitted);
      }
      if (width > free) continue;
      if (halo) ctx.strokeText(fitted, x, y);
      ctx.fillStyle = colour;
      ctx.fillText(fitted, x, y);
      taken.push({ x, y, end: x + width });
    }
    this.drawn.labels = taken.length;
  }

  /** Whether something is to stand back: what is picked has no relation to it. @param {number} i */
  unrelated(i) {
    const c = this.view.cone;
    return c !== null && !inPast(c, this.run, i) && !inFuture(c, this.run, i);
  }

  /** @param {number} x @param {number} y @param {number} r @param {string} colour */
  diamond(x, y, r, colour) {
    const { ctx } = this;
    ctx.fillStyle = colour;
    ctx.beginPath();
    ctx.moveTo(x, y - r);
    ctx.lineTo(x + r, y);
    ctx.lineTo(x, y + r);
    ctx.lineTo(x - r, y);
    ctx.closePath();
    ctx.fill();
  }
}
