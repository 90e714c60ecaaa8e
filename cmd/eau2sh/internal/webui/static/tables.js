// The tree of tables and their columns.

import { call, problemOf } from './api.js';
import { byId, clamp, compact, html, inputById, plural, within } from './dom.js';

/** @import {Column, Table} from './types.js' */
/** @typedef {{table: Table, index?: number, column?: Column}} Item */
/** @typedef {{columns: Column[], rows?: number, problem?: string}} Details */

const tree = byId('tables');
const search = inputById('search');
const [maxTables, maxColumns] = [500, 1000];

/** @type {Table[]} */
let tables = [];
/** The tables that are expanded. @type {Map<string, Details>} */
const expanded = new Map();
/** @type {Item[]} */
let items = [];
let current = 0;
/** @type {(item: Item) => void} */
let chosen = () => {};

/** @param {Item} item @param {number} i */
function line({ table, column }, i) {
  const details = expanded.get(table.name);
  const common = { role: 'treeitem', id: `item-${i}`, 'data-index': i, 'aria-selected': i === current };
  if (column) {
    return html('li', { ...common, 'aria-level': 2, title: `${column.name}\n${column.type}\nClick for its profile` },
      html('span', { class: 'clip' }, column.name), html('small', { class: 'clip' }, column.type));
  }
  const rows = table.view || table.rows < 0 ? details?.rows : table.rows;
  const problem = table.problem || details?.problem;
  const title = [table.label, table.view && 'a view', rows !== undefined && plural(rows, 'row'), problem].filter(Boolean).join('\n');
  return html('li', { ...common, 'aria-level': 1, 'aria-expanded': Boolean(details), title },
    html('i', { class: 'twisty' }), html('b', { class: 'clip' }, table.label),
    problem ? html('small', { class: 'bad' }, 'unreadable') : html('small', {}, rows === undefined ? (table.view ? 'view' : 'table') : `${compact(rows)} row${rows === 1 ? '' : 's'}`));
}

/** @param {string} name */
const matches = (name) => name.toLowerCase().includes(search.value.trim().toLowerCase());
const found = () => tables.filter((table) => matches(table.label) || table.columns.some(matches));

function draw() {
  const all = found();
  let hidden = 0;
  items = all.slice(0, maxTables).flatMap((table) => {
    const columns = (expanded.get(table.name)?.columns ?? []).map((column, index) => ({ table, index, column }))
      .filter(({ column }) => matches(table.label) || matches(column.name));
    hidden += Math.max(0, columns.length - maxColumns);
    return [{ table }, ...columns.slice(0, maxColumns)];
  });
  current = clamp(current, 0, items.length - 1);
  tree.replaceChildren(...items.map(line));
  tree.tabIndex = items.length ? 0 : -1;
  tree.setAttribute('aria-activedescendant', `item-${current}`);
  const more = all.length > maxTables ? plural(all.length - maxTables, 'more table') : hidden && plural(hidden, 'more column');
  byId('tables-note').textContent = tables.length === 0 ? 'No tables yet.' : all.length === 0 ? 'Nothing has this name.' : more ? `Search to find ${more}.` : '';
}

/** Shows the columns of a table. @param {Table} table */
export async function expand(table) {
  if (!expanded.has(table.name)) expanded.set(table.name, { columns: [] });
  const details = await call('columns', { table: table.name, count: table.view }).catch((error) => ({ columns: [], problem: problemOf(error).message }));
  if (expanded.has(table.name)) expanded.set(table.name, details);
  draw();
}

/** Lists the tables again, and returns them. */
export async function refresh() {
  const answer = await call('tables');
  tables = answer.tables;
  byId('transaction').hidden = !answer.transaction;
  byId('dialect').textContent = `dialect ${answer.dialect}`;
  draw();
  (async () => {
    for (const table of tables) if (expanded.has(table.name)) await expand(table);
  })();
  return tables;
}

/** @param {(item: Item) => void} f is called when the user chooses a table or column */
export function onChoice(f) {
  chosen = f;
}

/** @param {number} index */
function moveTo(index) {
  current = index;
  draw();
  tree.children[current]?.scrollIntoView({ block: 'nearest' });
}

/** @param {Table} table */
function collapse(table) {
  expanded.delete(table.name);
  moveTo(items.findIndex((item) => item.table === table));
}

/** @param {Item} item */
function choose(item) {
  if (!item.column) expand(item.table);
  chosen(item);
}

tree.addEventListener('click', (event) => {
  const element = within(event, 'li');
  if (!element) return;
  moveTo(Number(element.dataset.index));
  const item = items[current];
  if (!within(event, '.twisty')) choose(item);
  else if (expanded.has(item.table.name)) collapse(item.table);
  else expand(item.table);
});

tree.addEventListener('keydown', (event) => {
  const item = items[current];
  const step = { ArrowDown: 1, ArrowUp: -1, PageDown: 20, PageUp: -20, Home: -Infinity, End: Infinity }[event.key];
  if (!item || event.ctrlKey || event.metaKey || event.altKey) return;
  if (step) moveTo(current + step);
  else if (event.key === 'ArrowRight') expand(item.table);
  else if (event.key === 'ArrowLeft') collapse(item.table);
  else if (event.key === 'Enter') choose(item);
  else return;
  event.preventDefault();
});

search.addEventListener('input', () => {
  moveTo(0);
  const all = found();
  if (search.value && all.length <= 3) all.filter((table) => !expanded.has(table.name)).forEach(expand);
});
search.addEventListener('keydown', (event) => {
  if (event.key === 'ArrowDown' || event.key === 'Enter') tree.focus();
});
