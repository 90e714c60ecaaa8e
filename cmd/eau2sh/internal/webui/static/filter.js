// The filter above the grid: a column, an operator and a text. The server makes SQL of them.

import { byId, html, inputById } from './dom.js';

/** @import {Column, Filter} from './types.js' */

const form = byId('filter');
const column = /** @type {HTMLSelectElement} */ (byId('filter-column'));
const operator = /** @type {HTMLSelectElement} */ (byId('filter-operator'));
const text = inputById('filter-text');
const anyColumn = -1;

/** @type {(filter: Filter | null) => void} */
let changed = () => {};

const needsText = () => !operator.value.endsWith('null');

/** Shows only the controls that have a meaning. All columns at once can only be searched. */
function adapt() {
  operator.hidden = Number(column.value) === anyColumn;
  if (operator.hidden) operator.value = 'contains';
  text.hidden = !needsText();
}

/** @returns {Filter | null} */
function current() {
  if (needsText() && text.value === '') return null;
  return { column: Number(column.value), operator: operator.value, text: needsText() ? text.value : '' };
}

/**
 * Empties the filter for a new result.
 * @param {Column[] | null} columns null if the result cannot be filtered
 */
export function reset(columns) {
  form.hidden = !columns;
  const options = (columns ?? []).map(({ name }, i) => {
    const repeats = columns?.some((other, n) => n !== i && other.name === name);
    return html('option', { value: i }, repeats || !name ? `${name} (column ${i + 1})` : name);
  });
  column.replaceChildren(html('option', { value: anyColumn }, 'any column'), ...options);
  text.value = '';
  adapt();
}

/** @param {(filter: Filter | null) => void} f is called when the user applies or removes the filter */
export function onChange(f) {
  changed = f;
}

export const focus = () => (text.hidden ? operator : text).focus();

// Each change runs the query again, so typing waits for Enter.
form.addEventListener('submit', (event) => {
  event.preventDefault();
  changed(current());
});
text.addEventListener('input', () => {
  if (text.value === '') changed(null);
});
for (const menu of [column, operator]) {
  menu.addEventListener('change', () => {
    adapt();
    changed(current());
  });
}
