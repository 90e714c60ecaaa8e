// Elements and texts. Strings only ever become text nodes and attribute values.

/** @import {Cell} from './types.js' */
/** @typedef {Record<string, string | number | boolean | undefined>} Attributes */
/** @typedef {Node | string | false | undefined} Child */

/**
 * @template {Element} E
 * @param {E} element
 * @param {Attributes} attributes
 * @param {Child[]} children
 */
function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== undefined) element.setAttribute(name, String(value));
  }
  for (const child of children) {
    if (child) element.append(child);
  }
  return element;
}

/**
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Attributes} [attributes]
 * @param {Child[]} children
 */
export const html = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

/**
 * @param {keyof SVGElementTagNameMap} tag
 * @param {Attributes} [attributes]
 * @param {Child[]} children
 */
export const svg = (tag, attributes = {}, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** @param {string} id of an element of index.html */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
/** @param {string} id */
export const inputById = (id) => /** @type {HTMLInputElement} */ (byId(id));
/** @param {string} id */
export const dialogById = (id) => /** @type {HTMLDialogElement} */ (byId(id));

/**
 * Returns the element with a selector in which an event has happened.
 * @param {Event} event
 * @param {string} selector
 * @returns {HTMLElement | null}
 */
export const within = (event, selector) => (event.target instanceof Element ? event.target.closest(selector) : null);

/**
 * Makes buttons choose between panels.
 * @param {[button: string, panel: string][]} pairs
 * @param {(index: number) => void} chosen
 */
export function tabs(pairs, chosen) {
  /** @param {number} index */
  const choose = (index) => {
    pairs.forEach(([button, panel], i) => {
      byId(button).ariaPressed = String(i === index);
      byId(panel).hidden = i !== index;
    });
    chosen(index);
  };
  pairs.forEach(([button], i) => byId(button).addEventListener('click', () => choose(i)));
  return choose;
}

/**
 * @param {'error' | 'warning' | 'note'} kind
 * @param {string} text
 * @param {string} [hint]
 */
export const message = (kind, text, hint) =>
  html('p', { class: `message ${kind}`, role: kind === 'error' ? 'alert' : undefined },
    kind !== 'note' && html('b', {}, kind === 'error' ? 'Error: ' : 'Warning: '), text, hint && html('span', { class: 'hint' }, hint));

/** @param {Cell} cell */
export const textOf = (cell) => (cell === null ? 'NULL' : typeof cell === 'string' ? cell : cell[0]);

/** The first call of toLocaleString would delay the first rows by 50 ms. @param {number} n a whole number */
export const thousands = (n) => String(n).replace(/\B(?=(\d{3})+$)/g, ',');

/** @param {number} n @param {string} noun */
export const plural = (n, noun) => `${thousands(n)} ${noun}${n === 1 ? '' : 's'}`;

/** @param {number} n */
export const compact = (n) => n.toLocaleString('en', { notation: 'compact', maximumSignificantDigits: 3 });

/** @param {number} seconds */
export const duration = (seconds) => (seconds < 1 ? `${Math.ceil(seconds * 1000)} ms` : `${seconds.toFixed(1)} s`);

/** @param {number} n @param {number} least @param {number} most */
export const clamp = (n, least, most) => Math.max(least, Math.min(most, n));
