// The editor: a transparent text area over a coloured copy of its text, and a list of completions.

import { call } from './api.js';
import { byId, clamp, html, within } from './dom.js';

/** @import {Candidate} from './types.js' */

/**
 * @typedef {object} Script
 * @property {string} sql
 * @property {number} from where it begins in the editor
 * @property {number} [cursor] only the statement at this position runs
 */

const area = /** @type {HTMLTextAreaElement} */ (byId('sql'));
const colours = byId('colours');
const list = byId('completions');

/** A longer text gets no colours and no completions, so that typing stays quick. */
const longText = 30_000;
const token = new RegExp([
  /(?<comment>(?:--|#(?![>-]))[^\n]*|\/\*[^]*?(?:\*\/|$))/,
  /(?<string>[eE]'(?:[^'\\]|\\[^]|'')*'?|'(?:[^']|'')*'?)/,
  /(?<name>"[^"]*"?|`[^`]*`?)/,
  /(?<number>\d+\.?\d*(?:[eE][-+]?\d+)?)/,
  /(?<word>[\p{L}_][\p{L}\p{N}_$]*)/u,
  /\s+|[^]/,
].map((part) => part.source).join('|'), 'gu');

let keywords = new Set(['']);
let errorAt = -1;
/** Where the statement is that has run alone. */
let ran = { from: 0, to: 0 };
/** @type {(text: string) => void} */
let changed = () => {};
/** @type {{from: number, candidates: Candidate[], index: number, chosen: boolean} | null} */
let offer = null;
let asking = new AbortController();
let inserting = false;

/** @param {RegExpExecArray} match */
function classOf(match) {
  const kind = Object.entries(match.groups ?? {}).find(([, text]) => text)?.[0] ?? '';
  if (kind !== 'word') return kind;
  if (keywords.has(match[0].toUpperCase())) return 'keyword';
  return match.input[match.index + match[0].length] === '(' ? 'function' : '';
}

function paint() {
  const text = area.value;
  const painted = document.createDocumentFragment();
  // An error at the end of the text marks its last token.
  const mark = Math.min(errorAt, text.trimEnd().length - 1);
  if (text.length > longText) painted.append(text);
  for (const match of text.length > longText ? [] : text.matchAll(token)) {
    const wrong = match.index <= mark && mark < match.index + match[0].length;
    const hasRun = ran.from <= match.index && match.index < ran.to;
    const kind = `${classOf(match)} ${hasRun ? 'ran' : ''}`.trim();
    painted.append(kind || wrong ? html(wrong ? 'mark' : 'span', { class: kind }, match[0]) : match[0]);
  }
  painted.append('\n'); // or else an empty last line has no height
  colours.replaceChildren(painted);
}

export function clearMarks() {
  errorAt = -1;
  ran = { from: 0, to: 0 };
  paint();
}

function edited() {
  clearMarks();
  changed(area.value);
}

/** @param {number} offset in the text */
function rectangleAt(offset) {
  const nodes = document.createTreeWalker(colours, NodeFilter.SHOW_TEXT);
  for (let node = nodes.nextNode(); node instanceof Text; node = nodes.nextNode()) {
    if (offset < node.length) {
      const range = new Range();
      range.setStart(node, offset);
      range.setEnd(node, offset + 1);
      return range.getClientRects()[0] ?? colours.getBoundingClientRect();
    }
    offset -= node.length;
  }
  return colours.getBoundingClientRect();
}

/**
 * Replaces a part of the text so that Ctrl-Z undoes it, which only execCommand can do.
 * @param {number} from @param {number} to @param {string} text
 */
function replace(from, to, text) {
  const focused = document.activeElement;
  area.focus();
  area.setSelectionRange(from, to);
  inserting = true;
  if (text.length > longText || document.activeElement !== area || !document.execCommand('insertText', false, text)) {
    area.setRangeText(text, from, to, 'end');
  }
  inserting = false;
  edited();
  if (focused instanceof HTMLElement && focused !== document.body) focused.focus();
}

function closeOffer() {
  asking.abort();
  offer = null;
  list.hidden = true;
  area.removeAttribute('aria-activedescendant');
}

/** @param {number} index */
function select(index) {
  if (!offer) return;
  offer.index = (index + offer.candidates.length) % offer.candidates.length;
  [...list.children].forEach((item, i) => { item.ariaSelected = String(i === offer?.index); });
  list.children[offer.index].scrollIntoView({ block: 'nearest' });
  area.setAttribute('aria-activedescendant', `completion-${offer.index}`);
}

/**
 * @param {number} from where the word begins that they replace
 * @param {Candidate[]} candidates
 * @param {boolean} chosen Enter takes one
 */
function showOffer(from, candidates, chosen) {
  offer = candidates.length ? { from, candidates, index: 0, chosen } : null;
  list.replaceChildren(...candidates.map((c, i) => html('li', { role: 'option', id: `completion-${i}`, 'data-index': i }, c.text)));
  list.hidden = !offer;
  const place = rectangleAt(from);
  list.style.left = `${clamp(place.left - 9, 0, innerWidth - list.offsetWidth - 8)}px`;
  list.style.top = `${place.bottom + 4}px`;
  select(0);
}

/** @param {boolean} wanted the user has asked, and need not have begun a word */
async function complete(wanted) {
  const at = area.selectionStart;
  const [before, after] = [area.value.slice(0, at), area.value.slice(at)];
  if (area.value.length > longText || !(wanted || /[\p{L}\p{N}_./]$/u.test(before))) return closeOffer();
  /** @param {number} from */
  const word = (from) => before.slice(from).toLowerCase();
  if (offer) { // until the answer is here, Tab takes what still fits
    const { from, candidates } = offer;
    showOffer(from, candidates.filter((c) => from < at && c.text.toLowerCase().startsWith(word(from))), false);
  }
  asking.abort();
  asking = new AbortController();
  const answer = await call('complete', { before, after }, { signal: asking.signal }).catch(() => null);
  if (!answer || area.selectionStart !== at || area.value !== before + after) return;
  const from = at - answer.typed;
  const done = !wanted && answer.candidates.every((c) => c.text.toLowerCase() === word(from));
  showOffer(from, done ? [] : answer.candidates, wanted);
}

/** @param {number} index */
function accept(index) {
  if (!offer) return;
  const { text, after } = offer.candidates[index];
  const at = area.selectionStart;
  replace(offer.from, at, area.value.startsWith(after, at) ? text : text + after);
  closeOffer();
}

area.addEventListener('input', (event) => {
  if (inserting) return;
  edited();
  const kind = event instanceof InputEvent ? event.inputType : '';
  if (kind === 'insertText' || (offer && kind === 'deleteContentBackward')) complete(false);
  else closeOffer();
});

// Without completions, Tab leaves the editor. Enter takes one only if the user has chosen it.
area.addEventListener('keydown', (event) => {
  const { key } = event;
  const plain = !event.ctrlKey && !event.metaKey && !event.altKey && !event.shiftKey && !event.isComposing;
  if (event.ctrlKey && key === ' ') complete(true);
  else if (offer && key === 'Escape') closeOffer();
  else if (offer && plain && (key === 'Tab' || (key === 'Enter' && offer.chosen))) accept(offer.index);
  else if (offer && plain && (key === 'ArrowDown' || key === 'ArrowUp')) {
    offer.chosen = true;
    select(offer.index + (key === 'ArrowDown' ? 1 : -1));
  } else {
    if (/^(Enter|Escape|Arrow|Home|End|Page)/.test(key)) closeOffer();
    return;
  }
  event.preventDefault();
  event.stopPropagation();
});
area.addEventListener('blur', closeOffer);
area.addEventListener('pointerdown', closeOffer);
list.addEventListener('mousedown', (event) => {
  event.preventDefault(); // the editor keeps the focus
  const item = within(event, 'li');
  if (item) accept(Number(item.dataset.index));
});

/** @param {string[]} words the keywords */
export function start(words) {
  keywords = new Set(words);
  paint();
}

/** Shows another query. Unlike setText, this is no change, and cannot be undone. @param {string} script */
export function load(script) {
  closeOffer();
  area.value = script;
  clearMarks();
}

/** @param {(text: string) => void} f is called after each change of the text */
export function onChange(f) {
  changed = f;
}

export const text = () => area.value;
export const focus = () => area.focus();

/** @param {string} script */
export const setText = (script) => replace(0, area.value.length, script);

/**
 * Returns the selection and where it begins, or else the whole text and the cursor.
 * @returns {Script}
 */
export function current() {
  const { selectionStart: from, selectionEnd: to, value } = area;
  const selection = value.slice(from, to);
  return selection.trim() ? { sql: selection, from } : { sql: value, from: 0, cursor: from };
}

/** Shows which statement runs. @param {{from: number, to: number}} range */
export function markStatement(range) {
  ran = range;
  paint();
}

/** @param {number} at the position of an error */
export function markError(at) {
  errorAt = at;
  paint();
  area.setSelectionRange(at, at);
  colours.querySelector('mark')?.scrollIntoView({ block: 'nearest' });
}
