// The profile of a column: its statistics, and its histogram or most frequent values.

import { problemOf, stream } from './api.js';
import { byId, html, message, plural, thousands } from './dom.js';

/** @import {Bar, Column, Distribution, Statistics} from './types.js' */

const panel = byId('profile');
const body = byId('profile-body');
let running = new AbortController();
/** @type {Element | null} */
let opener = null;
let ofResult = false;

/** Returns a percentage that is only 0 or 100 if it is so exactly. @param {number} part @param {number} whole */
function percent(part, whole) {
  const share = (100 * part) / whole;
  if (part === 0 || part === whole) return part ? '100%' : '0%';
  return share < 0.1 ? '<0.1%' : share > 99.9 ? '>99.9%' : `${share.toFixed(1)}%`;
}

/** @param {[string, string][]} pairs */
const facts = (pairs) => html('dl', {}, ...pairs.flatMap(([name, value]) => [html('dt', {}, name), html('dd', {}, value)]));

/** @param {Statistics} s */
const counts = (s) => facts([
  ['rows', thousands(s.rows)],
  ['NULLs', s.nulls ? `${thousands(s.nulls)} (${percent(s.nulls, s.rows)})` : '0'],
  ['distinct values', s.distinct < 2 ? String(s.distinct) : `about ${thousands(Number(s.distinct.toPrecision(2)))}`],
]);

/** @param {Bar} bar */
const range = ({ from, to }) => (!from ? `below ${to}` : !to ? `${from} and above` : `${from} to below ${to}`);

/** @param {Bar[]} bars @param {number} rows */
function histogram(bars, rows) {
  const most = Math.max(...bars.map((bar) => bar.count));
  const inner = bars.filter((bar) => bar.from && bar.to);
  const usual = bars.filter((bar) => !inner.includes(bar)).map((bar) => `${plural(bar.count, 'outlier')}: ${range(bar)}`).join('\n');
  const caption = html('p', { class: 'muted caption' }, usual);
  const plot = html('div', { class: 'histogram', tabindex: 0, role: 'group', 'aria-label': 'Histogram; the arrows choose a bin' });
  let current = -1;
  /** @param {number} index */
  const choose = (index) => {
    const bar = bars[current = index];
    [...plot.children].forEach((child, i) => child.classList.toggle('current', i === index));
    caption.textContent = bar ? `${range(bar)}\n${plural(bar.count, 'row')} (${percent(bar.count, rows)})` : usual;
  };
  bars.forEach((bar, i) => {
    const fill = html('i', { class: inner.includes(bar) ? undefined : 'outlier' });
    fill.style.height = bar.count ? `max(2px, ${(100 * bar.count) / most}%)` : '0';
    plot.appendChild(html('div', {}, fill)).addEventListener('pointerenter', () => choose(i));
  });
  for (const type of ['pointerleave', 'blur']) plot.addEventListener(type, () => choose(-1));
  plot.addEventListener('keydown', ({ key }) => {
    if (key === 'ArrowRight' || key === 'ArrowLeft') choose((Math.max(current, key === 'ArrowLeft' ? 0 : -1) + (key === 'ArrowLeft' ? bars.length - 1 : 1)) % bars.length);
  });
  return [html('h3', {}, 'Histogram ', html('small', {}, `up to ${plural(most, 'row')} a bin`)), plot, html('div', { class: 'ends muted' }, html('span', {}, inner[0].from), html('span', {}, inner.at(-1)?.to)), caption];
}

/** @param {Distribution} distribution @param {Statistics} s */
function values({ kind, bars }, s) {
  const most = Math.max(...bars.map((bar) => bar.count));
  const lines = bars.map(({ from, count }) => {
    const line = html('li', { title: from },
      html('span', { class: 'clip' }, from), thousands(count), html('small', {}, percent(count, s.rows)));
    line.style.setProperty('--share', `${(100 * count) / most}%`);
    return line;
  });
  const title = kind === 'all' ? 'All values' : kind === 'frequent' ? 'Most frequent values' : 'Most frequent values of a sample';
  const others = s.rows - s.nulls - bars.reduce((sum, bar) => sum + bar.count, 0);
  const note = `${kind === 'sampled' ? 'The counts are of all rows. ' : ''}Other values: ${plural(others, 'row')}.`;
  return [html('h3', {}, title), html('ol', { class: 'values' }, ...lines), kind === 'all' ? '' : html('p', { class: 'muted' }, note)];
}

/**
 * Opens the panel, and computes a profile.
 * @param {{table: string} | {sql: string}} source
 * @param {number} index of the column
 * @param {Column} column
 */
export async function show(source, index, column) {
  running.abort();
  const { signal } = running = new AbortController();
  if (!panel.contains(document.activeElement)) opener = document.activeElement;
  ofResult = 'sql' in source;
  byId('profile-name').textContent = column.name;
  byId('profile-source').textContent = `${column.type} in ${'table' in source ? source.table : 'all rows of the result'}`;
  const progress = html('progress', { max: 1, 'aria-label': 'Progress of the profile' });
  const cancel = html('button', {}, 'Cancel');
  const waiting = html('div', { class: 'waiting' }, progress, cancel);
  cancel.addEventListener('click', close);
  body.replaceChildren(waiting);
  body.ariaBusy = 'true';
  panel.hidden = false;
  panel.focus();
  /** @type {Statistics | undefined} */
  let s;
  try {
    for await (const event of stream('profile', { ...source, column: index }, signal)) {
      if (event.progress && event.progress.done >= 0) progress.value = event.progress.done;
      if (event.statistics) body.replaceChildren(counts(s = event.statistics), waiting, s.values.length ? html('h3', {}, 'Statistics') : '', facts(s.values));
      if (event.distribution?.bars.length && s) {
        const d = event.distribution;
        waiting.before(...(d.kind === 'histogram' ? histogram(d.bars, s.rows) : values(d, s)));
        if (d.kind === 'all') body.querySelectorAll('dd')[2].textContent = thousands(d.bars.length);
      }
      body.append(...(event.warnings ?? []).map((warning) => message('warning', warning)));
    }
  } catch (error) {
    if (signal.aborted) return;
    const problem = problemOf(error);
    body.append(message('error', problem.message, problem.hint));
  }
  waiting.remove();
  body.ariaBusy = 'false';
}

/** Cancels and closes the profile, and reports whether it was open. */
export function close() {
  if (panel.hidden) return false;
  running.abort();
  if (panel.contains(document.activeElement) && opener instanceof HTMLElement) opener.focus();
  panel.hidden = true;
  return true;
}

/** Closes the profile if a script makes it out of date. @param {boolean} changes tables, too */
export const outdate = (changes) => (changes || ofResult) && close();

byId('close-profile').addEventListener('click', close);
