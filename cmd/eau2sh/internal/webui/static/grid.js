// The grid. It has elements only for the rows and columns that are visible.

import { byId, clamp, dialogById, html, textOf, thousands, within } from './dom.js';

/** @import {Cell, Column, Sort} from './types.js' */

const grid = byId('grid');
const [rowHeight, headHeight, shownLength] = [26, 44, 200];
/** The room in a header for the arrow of a sort, and for the button of the profile. */
const markWidth = 18;

/** @type {Column[]} */
let columns = [];
/** @type {Cell[][]} */
let rows = [];
/** The left edge of each column, and the right edge of the last. The numbers of the rows are before the first. */
let edges = [0];
/** The active cell. Row -1 is the header. */
let active = { row: -1, column: 0 };
/** The other corner of the selection. */
let anchor = active;
/** @type {Sort | null} */
let sort = null;
/** What the user can ask of a column. @type {Record<'sort' | 'profile', (column: number) => void>} */
let actions = { sort() {}, profile() {} };

const head = html('div', { class: 'head', role: 'row', 'aria-rowindex': 1 });
const body = html('div', { class: 'body', role: 'rowgroup' });
grid.append(head, body);

const ruler = /** @type {CanvasRenderingContext2D} */ (html('canvas').getContext('2d'));

/** Returns the text of a cell in one line, with control characters as their symbols. @param {Cell} cell */
const oneLine = (cell) => textOf(cell).slice(0, shownLength).replace(/\p{Cc}/gu, (c) =>
  (c === '\n' ? '↵' : c < ' ' ? String.fromCharCode(0x2400 + c.charCodeAt(0)) : '�'));

/** Makes each column as wide as its header and the values of some rows. */
function measure() {
  ruler.font = `13px ${getComputedStyle(grid).fontFamily}`;
  /** All digits of the grid are as wide as 0. @param {string} text */
  const width = (text) => ruler.measureText(text.replace(/\d/g, '0')).width;
  const step = Math.ceil(rows.length / clamp(20_000 / columns.length, 5, 200));
  const sample = rows.filter((_, i) => i % step === 0 || i === rows.length - 1);
  const widest = Math.max(360, (grid.clientWidth - 80) / columns.length);
  edges = [Math.ceil(width(thousands(rows.length))) + 22];
  columns.forEach((column, c) => {
    const values = sample.map((row) => oneLine(row[c])).sort((a, b) => b.length - a.length).slice(0, 5);
    const header = Math.max(width(column.name) * 1.1, Math.min(140, width(column.type) * 0.85));
    const needed = Math.max(header + markWidth, ...values.map((v) => width(v) * 1.03));
    edges.push(edges[c] + Math.ceil(clamp(needed + 26, 64, widest)));
  });
}

/** Returns the first selected row or column, and the one after the last. @param {'row' | 'column'} axis */
const span = (axis) => [Math.min(anchor[axis], active[axis]), Math.max(anchor[axis], active[axis]) + 1];
const isRange = () => anchor.row !== active.row || anchor.column !== active.column;

/**
 * @param {number} row @param {number} column @param {string} classes
 * @param {(Node | string)[]} content
 */
function cellElement(row, column, classes, ...content) {
  const isActive = row === active.row && column === active.column;
  const [[top, bottom], [left, right]] = [span('row'), span('column')];
  const selected = isRange() && row >= top && row < bottom && column >= left && column < right;
  const element = html('div', {
    role: row < 0 ? 'columnheader' : 'gridcell',
    class: `cell ${columns[column].role} ${classes} ${selected ? 'selected' : ''}`,
    id: isActive ? 'active-cell' : undefined,
    'aria-colindex': column + 1,
    'data-row': row,
  }, ...content);
  element.style.left = `${edges[column]}px`;
  element.style.width = `${edges[column + 1] - edges[column]}px`;
  return element;
}

/** @param {number} column */
function headerElement(column) {
  const { name, type } = columns[column];
  const cell = cellElement(-1, column, '', html('b', {}, oneLine(name)), html('small', {}, type),
    html('i', { class: 'to-profile', title: `Profile of ${name}` }));
  cell.title = `${name}\n${type}\nClick to sort`;
  if (sort?.column === column) cell.ariaSort = sort.descending ? 'descending' : 'ascending';
  return cell;
}

function draw() {
  const { scrollLeft, scrollTop, clientWidth, clientHeight } = grid;
  const visible = [...columns.keys()].filter((c) => edges[c + 1] > scrollLeft - 200 && edges[c] < scrollLeft + clientWidth + 200);
  head.replaceChildren(html('div', { class: 'gutter', 'aria-hidden': true }), ...visible.map(headerElement));
  const first = Math.max(0, Math.floor(scrollTop / rowHeight) - 8);
  body.replaceChildren(...rows.slice(first, first + Math.ceil(clientHeight / rowHeight) + 16).map((row, i) => {
    const line = html('div', { role: 'row', 'aria-rowindex': first + i + 2 },
      html('div', { class: 'gutter', 'aria-hidden': true }, thousands(first + i + 1)),
      ...visible.map((c) => cellElement(first + i, c, row[c] === null ? 'null' : '', oneLine(row[c]))));
    line.style.top = `${(first + i) * rowHeight}px`;
    return line;
  }));
  grid.setAttribute('aria-activedescendant', 'active-cell');
}

/** Shows the rows that have come so far. */
export function refresh() {
  measure();
  grid.style.setProperty('--gutter', `${edges[0]}px`);
  grid.ariaRowCount = String(rows.length + 1);
  grid.ariaColCount = String(columns.length);
  head.style.width = body.style.width = `${edges[columns.length]}px`;
  body.style.height = `${rows.length * rowHeight}px`;
  draw();
}

/**
 * Shows a result. Call refresh after adding rows to it.
 * @param {{columns: Column[], rows: Cell[][], sort: Sort | null}} result
 * @param {boolean} [same] it has the columns of the last result, and so the user stays at the same one
 */
export function show(result, same) {
  ({ columns, rows, sort } = result);
  anchor = active = { row: -1, column: same ? Math.min(active.column, columns.length - 1) : 0 };
  refresh();
  grid.scrollTo(same ? grid.scrollLeft : 0, 0);
}

/** @param {typeof actions} handlers are called when the user wants to sort by a column, or to see its profile */
export function onHeader(handlers) {
  actions = handlers;
}

/** @param {number} row @param {number} column @param {boolean} extend the selection */
function moveTo(row, column, extend) {
  active = { row: clamp(row, -1, rows.length - 1), column: clamp(column, 0, columns.length - 1) };
  if (!extend) anchor = active;
  const top = active.row * rowHeight;
  grid.scrollTop = clamp(grid.scrollTop, top + rowHeight + headHeight - grid.clientHeight, top);
  const left = edges[active.column] - edges[0];
  grid.scrollLeft = Math.min(left, Math.max(grid.scrollLeft, edges[active.column + 1] - grid.clientWidth));
  draw();
}

const activeText = () => (active.row < 0 ? columns[active.column].name : textOf(rows[active.row][active.column]));

/** Returns a field for a spreadsheet, in which text is no formula. @param {Cell} cell @param {boolean} isNumber */
function field(cell, isNumber) {
  const text = cell === null ? '' : textOf(cell).replace(/^(?:[\t\r\n]|[\p{Z}\p{Cc}\p{Cf}]*[-=+@＝＋－＠])/u, isNumber ? '$&' : "'$&");
  return /["\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** Returns the selected cells with tabs between them. */
function rangeText() {
  const [top, bottom] = span('row');
  const lines = rows.slice(Math.max(0, top), bottom).map((row) => row.map((cell, c) => field(cell, columns[c].role === 'number')));
  if (top < 0) lines.unshift(columns.map(({ name }) => field(name, false)));
  return lines.map((line) => line.slice(...span('column')).join('\t')).join('\n');
}

function selectAll() {
  [anchor, active] = [{ row: rows.length - 1, column: columns.length - 1 }, { row: -1, column: 0 }];
  draw();
}

/** Shows the profile of the active header, or the whole value of the active cell. */
function open() {
  if (active.row < 0) return actions.profile(active.column);
  byId('value-title').textContent = `${columns[active.column].name}, row ${thousands(active.row + 1)}`;
  byId('value-text').textContent = activeText();
  dialogById('value').showModal();
}

grid.addEventListener('scroll', draw);
new ResizeObserver(draw).observe(grid);

// Drawing replaces the cells, so no click event would find one.
grid.addEventListener('mousedown', (event) => {
  const cell = within(event, '.cell');
  if (!cell || event.button !== 0) return;
  event.preventDefault();
  grid.focus();
  getSelection()?.removeAllRanges();
  active = { row: Number(cell.dataset.row), column: Number(cell.ariaColIndex) - 1 };
  if (!event.shiftKey) anchor = active;
  draw();
  if (event.shiftKey) return;
  if (active.row >= 0) {
    if (event.detail === 2) open();
  } else if (within(event, '.to-profile')) {
    actions.profile(active.column);
  } else {
    actions.sort(active.column);
  }
});

grid.addEventListener('keydown', (event) => {
  const { row, column } = active;
  const far = event.ctrlKey || event.metaKey;
  const [step, page] = [far ? Infinity : 1, Math.floor((grid.clientHeight - headHeight) / rowHeight)];
  /** @type {Record<string, [number, number] | undefined>} */
  const moves = {
    ArrowUp: [row - step, column], ArrowDown: [row + step, column], ArrowLeft: [row, column - step], ArrowRight: [row, column + step],
    PageUp: [row - page, column], PageDown: [row + page, column], Home: [far ? -1 : row, 0], End: [far ? Infinity : row, Infinity],
  };
  const move = moves[event.key];
  if (event.altKey) return;
  if (move) moveTo(...move, event.shiftKey);
  else if (event.key === 'Enter' && !far) open();
  else if (event.key === ' ' && row < 0) actions.sort(column);
  else if (event.key === 'a' && far) selectAll();
  else if (event.key === 'c' && far) navigator.clipboard.writeText(isRange() ? rangeText() : activeText());
  else return;
  event.preventDefault();
});
