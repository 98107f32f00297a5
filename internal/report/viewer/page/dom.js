// Elements of the page. A string among the children of an element becomes text, and never markup.

/** @param {string} id */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * Makes an element. @param {string} tag @param {Object<string, any>} props @param {...(Node|string)} children
 * @returns {HTMLElement}
 */
export function el(tag, props = {}, ...children) {
  const e = document.createElement(tag);
  for (const [k, v] of Object.entries(props)) {
    if (k.startsWith("on")) e.addEventListener(k.slice(2), v);
    else if (k === "class") e.className = v;
    else if (v !== undefined && v !== false) e.setAttribute(k, v === true ? "" : v);
  }
  e.append(...children);
  return e;
}

/**
 * Makes an element of SVG.
 * @param {string} tag @param {Object<string, any>} props @param {...(Node|string)} children
 */
export function svg(tag, props = {}, ...children) {
  const e = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [k, v] of Object.entries(props)) if (v !== undefined && v !== false) e.setAttribute(k, String(v));
  e.append(...children);
  return e;
}

/** @param {string} text @param {() => void} onclick @param {Object<string, any>} props */
export const button = (text, onclick, props = {}) => el("button", { type: "button", onclick, ...props }, text);
