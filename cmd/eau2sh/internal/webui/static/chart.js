// Bar, line and scatter charts in SVG. The server suggests the first choice, by the rules of --mode chart.

import { extent, numberAxis, rounded, timeAxis } from './axis.js';
import { byId, clamp, html, plural, svg, textOf, thousands } from './dom.js';

/** @import {Cell, Chart, Column} from './types.js' */
/** @typedef {{x: number, y: number, row: number, column: number}} Point */
/** @typedef {{name: string, points: Point[]}} Series */
/** @typedef {{left: number, top: number, point: Point, series: number}} Mark a point where it is drawn */

const area = byId('chart-area');
const [maxSeries, maxBars, maxMarks] = [12, 200, 30_000];
/** If one column is this many times as large as another, each gets its own panel. */
const ownScale = 20;

/** @type {{columns: Column[], rows: Cell[][], more: boolean}} */
let result = { columns: [], rows: [], more: false };
/** @type {Chart} */
let choice = { kind: 'bar', x: -1, by: -1, y: [] };
/** The columns for which the user has changed the choice. */
let changedFor = '';
/** @type {Mark[]} */
let marks = [];
let current = -1;
const cursor = svg('circle', { r: 5, class: 'cursor' });
const tip = html('div', { class: 'tip', 'aria-live': 'polite' });

/** @param {number} row @param {number} column */
function numberAt(row, column) {
  const cell = column < 0 ? String(row + 1) : result.rows[row][column];
  if (typeof cell !== 'string') return cell?.[1] ?? NaN;
  const role = result.columns[column]?.role ?? 'number';
  if (role === 'bool') return Number(cell === 'true');
  if (role !== 'number') return /^\d{4}-\d\d$/.test(cell) ? Date.parse(cell) : NaN; // a month
  return cell !== '' && Math.abs(Number(cell)) < 1e300 ? Number(cell) : NaN; // or an axis overflows
}

/** @param {number} row */
const labelAt = (row) => (choice.x < 0 ? String(row + 1) : textOf(result.rows[row][choice.x]));
/** @param {string} text @param {number} length */
const short = (text, length) => (text.length > length ? `${text.slice(0, length - 1)}…` : text);

/**
 * Returns the series. If x is no number or time, its values are the indexes of labels.
 * @param {string[]} notes gets what is left out
 */
function collect(notes) {
  const { rows, columns } = result;
  // If names do not repeat, or are too many for series, they become a part of the labels of bars.
  const names = new Set(rows.map((row) => textOf(row[choice.by] ?? null))).size;
  const joined = choice.kind === 'bar' && choice.by >= 0 && (names === rows.length || names > maxSeries);
  const by = joined ? -1 : choice.by;
  const placed = choice.kind !== 'bar' && rows.filter((_, r) => !Number.isNaN(numberAt(r, choice.x))).length * 2 > rows.length;
  /** @type {Map<string, Series>} */
  const series = new Map();
  /** @type {Map<string, number>[]} */
  const [known, repeats] = [new Map(), new Map()];
  /** @type {string[]} */
  const labels = [];
  let [missing, beyond, count] = [0, 0, 0];
  const others = new Set();
  rows.forEach((row, r) => {
    let x = numberAt(r, choice.x);
    if (!placed) { // a label that repeats within a series gets another bar
      const label = joined ? `${labelAt(r)} ${textOf(row[choice.by])}` : labelAt(r);
      const pair = JSON.stringify([label, row[by]]);
      repeats.set(pair, choice.kind === 'bar' ? (repeats.get(pair) ?? 0) + 1 : 0);
      const key = `${repeats.get(pair)} ${label}`;
      if (!known.has(key)) known.set(key, labels.push(label) - 1);
      x = known.get(key) ?? NaN;
    }
    for (const column of choice.y) {
      const name = [by >= 0 && textOf(row[by]), (by < 0 || choice.y.length > 1) && columns[column].name].filter(Boolean).join(': ');
      const key = `${column} ${name}`;
      if (!series.has(key) && series.size < maxSeries) series.set(key, { name, points: [] });
      const points = series.get(key)?.points;
      const y = numberAt(r, column);
      if (!points) others.add(key);
      else if (count === maxMarks || (choice.kind === 'bar' && x >= maxBars)) beyond++;
      else if (Number.isNaN(x)) missing++;
      else {
        count++;
        missing += Number(Number.isNaN(y));
        points.push({ x, y, row: r, column });
      }
    }
  });
  if (result.more) notes.push(`Only the first ${thousands(rows.length)} rows are drawn: group or sample them in the query.`);
  const limit = choice.kind === 'bar' ? `${maxBars} labels` : `${thousands(maxMarks)} points`;
  if (others.size) notes.push(`${thousands(others.size)} of ${thousands(maxSeries + others.size)} series left out.`);
  if (beyond) notes.push(`${plural(beyond, 'value')} left out: a chart has up to ${limit}.`);
  if (missing) notes.push(`${plural(missing, 'value')} left out: NULL, infinite or no number.`);
  return { series: [...series.values()], labels: placed ? null : labels.slice(0, choice.kind === 'bar' ? maxBars : undefined) };
}

/**
 * Returns the indexes of the series in each panel.
 * @param {Series[]} series
 */
function panelsOf(series) {
  const panels = choice.y.map((column) => [...series.keys()].filter((s) => series[s].points[0]?.column === column)).filter((p) => p.length);
  const sizes = panels.map((panel) => Math.max(...extent(panel.flatMap((s) => series[s].points.map((p) => p.y))).map(Math.abs)));
  return Math.max(...sizes) > ownScale * Math.min(...sizes) ? panels : [panels.flat()];
}

/** @param {number} x @param {number} y @param {string} anchor @param {string} text @param {string} [classes] */
const caption = (x, y, anchor, text, classes) => svg('text', { x, y, 'text-anchor': anchor, class: classes }, text);

/**
 * Draws horizontal bars, so that labels can be read, and returns the height.
 * @param {SVGElement} root @param {Series[]} series @param {number[]} panel @param {string[]} labels
 * @param {number} top @param {number} width @param {number} room the height that is visible
 */
function drawBars(root, series, panel, labels, top, width, room) {
  const length = clamp(Math.max(...labels.map((label) => label.length)), 1, Math.floor(width / 22));
  const left = length * 7.5 + 20;
  const band = clamp((room - 50) / labels.length, 6 + Math.max(12, 9 * panel.length), 12 + 30 * panel.length);
  const thickness = (band * 0.76) / panel.length;
  const bottom = top + 24 + band * labels.length;
  const x = numberAxis(extent([0, ...panel.flatMap((s) => series[s].points.map((p) => p.y))]), [left, width - 70], 90, true);
  for (const [value, label] of x.ticks) {
    root.append(svg('path', { d: `M${x.at(value)} ${top + 22}V${bottom}`, class: value === 0 ? 'zero' : 'rule' }), caption(x.at(value), top + 14, 'middle', label));
  }
  labels.forEach((label, i) => root.append(caption(left - 8, top + 28 + band * (i + 0.5), 'end', short(label, length), 'label')));
  panel.forEach((s, place) => {
    for (const point of series[s].points.filter((p) => !Number.isNaN(p.y))) {
      const y = top + 24 + band * (point.x + 0.12) + place * thickness;
      const [from, to] = [x.at(Math.min(0, point.y)), x.at(Math.max(0, point.y))];
      root.append(svg('rect', { x: from, y, width: Math.max(1, to - from), height: thickness - 1, rx: 2, class: `series-${s}` }));
      if (thickness >= 12) root.append(caption(to + 6, y + thickness / 2 + 4, 'start', rounded(point.y)));
      marks.push({ left: x.at(point.y), top: y + thickness / 2, point, series: s });
    }
  });
  return bottom - top + 12;
}

/**
 * Draws lines or points, and returns the height.
 * @param {SVGElement} root @param {Series[]} series @param {number[]} panel @param {string[] | null} labels
 * @param {number} top @param {number} width @param {number} room the height that is visible
 */
function drawPoints(root, series, panel, labels, top, width, room) {
  const height = Math.max(150, room);
  const bottom = top + height - 44;
  const y = numberAxis(extent(panel.flatMap((s) => series[s].points.map((p) => p.y))), [bottom, top + 12], 50, true);
  const left = Math.max(...y.ticks.map(([, label]) => label.length), 6) * 7.5 + 16;
  const across = extent(series.flatMap((s) => s.points.map((p) => p.x)));
  /** @type {[number, number]} */
  const pixels = [left + 8, width - 44];
  const isTime = !labels && ['time', 'text'].includes(result.columns[choice.x]?.role);
  const x = isTime ? timeAxis(across, pixels) : numberAxis(across, pixels, 90, false);
  if (result.columns[choice.x]?.type === 'INT') x.ticks = x.ticks.filter(([value]) => Number.isInteger(value)); // no year 2020.5
  const every = Math.ceil((labels?.length ?? 0) / (width / 110));
  if (labels) x.ticks = [...labels.keys()].filter((i) => i % every === 0).map((i) => [i, short(labels[i], 14)]);
  for (const [value, label] of y.ticks) {
    root.append(svg('path', { d: `M${left} ${y.at(value)}H${width - 36}`, class: value === 0 ? 'zero' : 'rule' }), caption(left - 8, y.at(value) + 4, 'end', label));
  }
  for (const [value, label] of x.ticks) {
    root.append(svg('path', { d: `M${x.at(value)} ${bottom}v5`, class: 'zero' }), caption(x.at(value), bottom + 18, 'middle', label));
  }
  root.append(caption((left + width - 36) / 2, bottom + 37, 'middle', short(result.columns[choice.x]?.name ?? 'row', 80), 'label'));
  for (const s of panel) {
    const points = series[s].points.sort((a, b) => a.x - b.x);
    let [line, dots] = ['', ''];
    points.forEach((point, i) => {
      if (Number.isNaN(point.y)) return; // a gap in the line
      const mark = { left: x.at(point.x), top: y.at(point.y), point, series: s };
      const at = `${mark.left.toFixed(1)} ${mark.top.toFixed(1)}`;
      const [first, last] = [i - 1, i + 1].map((n) => Number.isNaN(points[n]?.y ?? NaN));
      line += (first ? 'M' : 'L') + at;
      if (choice.kind === 'scatter' || points.length <= 40 || (first && last)) dots += `M${at}h0`;
      marks.push(mark);
    });
    if (choice.kind === 'line') root.append(svg('path', { d: line, class: `line series-${s}` }));
    root.append(svg('path', { d: dots, class: `dots series-${s} ${points.length > 500 ? 'many' : ''}` }));
  }
  return height;
}

/** Draws the chart if it is visible. */
export function draw() {
  const [width, room] = [area.clientWidth, area.clientHeight];
  if (width === 0) return;
  /** @type {string[]} */
  const notes = [];
  const { series, labels } = collect(notes);
  byId('chart-legend').replaceChildren(...series.map(({ name }, s) => html('span', {}, html('i', { class: `series-${s}` }), short(name, 40))));
  [marks, current] = [[], -1];
  const root = svg('svg', { width });
  const panels = series.some((s) => s.points.length) ? panelsOf(series) : [];
  let top = 0;
  for (const panel of panels) {
    const share = Math.floor(room / panels.length) - 1;
    top += choice.kind === 'bar' ? drawBars(root, series, panel, labels ?? [], top, width, share) : drawPoints(root, series, panel, labels, top, width, share);
  }
  root.setAttribute('height', String(top));
  if (panels.length > 1) notes.push('Each column has its own scale.');
  const reason = result.rows.length ? 'a chart needs a column of numbers' : 'there are no rows';
  area.replaceChildren(panels.length ? root : html('p', {}, `Nothing to draw: ${reason}.`), tip);
  area.ariaLabel = `${choice.kind} chart of ${series.map((s) => s.name).join(', ')}`;
  byId('chart-note').textContent = notes.join(' ');
  point(-1);
}

/** Shows the values of a mark, or of none. @param {number} index */
function point(index) {
  const mark = marks[current = index];
  tip.hidden = !mark;
  if (!mark) return cursor.remove();
  const { row, column } = mark.point;
  tip.replaceChildren(html('b', {}, short(labelAt(row), 60)), ...[choice.by, column].filter((c) => c >= 0).map((c) =>
    html('div', {}, html('span', { class: 'muted' }, `${short(result.columns[c].name, 40)} `), short(textOf(result.rows[row][c]), 60))));
  tip.style.left = `${mark.left + (mark.left + tip.offsetWidth + 20 > area.clientWidth ? -tip.offsetWidth - 12 : 12)}px`;
  tip.style.top = `${Math.max(0, mark.top - tip.offsetHeight - 6)}px`;
  cursor.setAttribute('transform', `translate(${mark.left} ${mark.top})`);
  area.firstElementChild?.append(cursor);
}

/**
 * @param {string} label
 * @param {[value: string | number, text: string][]} options
 * @param {string | number} value
 * @param {(value: string) => void} change
 */
function menu(label, options, value, change) {
  const select = html('select', { 'aria-label': label }, ...options.map(([v, text]) => html('option', { value: v }, short(text, 40))));
  select.value = String(value);
  select.addEventListener('change', () => {
    change(select.value);
    changedFor = JSON.stringify(result.columns);
    draw();
  });
  return html('label', {}, label, select);
}

/**
 * @param {{columns: Column[], rows: Cell[][], more: boolean}} shown
 * @param {Chart} suggested
 */
export function show(shown, suggested) {
  result = shown;
  if (changedFor !== JSON.stringify(result.columns)) [choice, changedFor] = [{ ...suggested }, ''];
  const all = result.columns.map((c, i) => /** @type {[number, string]} */ ([i, c.name]));
  const numbers = all.filter(([i]) => ['number', 'bool'].includes(result.columns[i].role));
  const { y } = suggested;
  /** @type {[string, string][]} */
  const several = y.length === 1 ? [] : [[y.join(), y.length ? plural(y.length, 'column') : 'none']];
  byId('chart-controls').replaceChildren(
    menu('Type', [['bar', 'Bars'], ['line', 'Lines'], ['scatter', 'Scatter']], choice.kind, (v) => { choice.kind = v; }),
    menu('X', [[-1, 'row number'], ...all], choice.x, (v) => { choice.x = Number(v); }),
    menu('Y', [...several, ...numbers], choice.y.join(), (v) => { choice.y = v ? v.split(',').map(Number) : []; }),
    menu('Split by', [[-1, 'none'], ...all], choice.by, (v) => { choice.by = Number(v); }));
  draw();
}

new ResizeObserver(draw).observe(area, { box: 'border-box' });
area.addEventListener('pointermove', (event) => {
  const box = area.getBoundingClientRect();
  const [left, top] = [event.clientX - box.left, event.clientY - box.top + area.scrollTop];
  const [across, down] = choice.kind === 'bar' ? [0, 1] : choice.kind === 'line' ? [1, 0.2] : [1, 1];
  const distances = marks.map((mark) => Math.hypot((mark.left - left) * across, (mark.top - top) * down));
  point(distances.reduce((best, d, i) => (d < (distances[best] ?? 60) ? i : best), -1));
});
area.addEventListener('pointerleave', () => point(-1));
area.addEventListener('blur', () => point(-1));
area.addEventListener('keydown', (event) => {
  const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1, Home: -Infinity, End: Infinity }[event.key];
  if (!step) return;
  event.preventDefault();
  point(clamp(current + step, 0, marks.length - 1));
  cursor.scrollIntoView({ block: 'nearest' });
});
