// What takes time and can be cancelled: scripts, sorts and filters, downloads and dropped files. One
// runs at a time.

import { problemOf, stream, upload } from './api.js';
import * as chart from './chart.js';
import { byId, dialogById, duration, message, plural, tabs, thousands, within } from './dom.js';
import * as editor from './editor.js';
import * as filter from './filter.js';
import * as grid from './grid.js';
import * as profile from './profile.js';
import * as queries from './queries.js';
import * as tables from './tables.js';

/** @import {Script} from './editor.js' */
/** @import {Cell, Column, Event, Filter, Outcome, Sort} from './types.js' */
/** @typedef {{sort: Sort | null, filter: Filter | null}} Arrangement */

/**
 * @typedef {object} Rows
 * @property {Column[]} columns
 * @property {Cell[][]} rows
 * @property {Outcome} [outcome] of the query that gave these rows, with their sort and filter
 * @property {Outcome} [original] of the user's statement
 * @typedef {Rows & Arrangement} Result
 */

const messages = byId('messages');
const status = byId('status');
const bar = /** @type {HTMLProgressElement} */ (byId('progress'));
const maxMessages = 200;

/** @type {AbortController | null} */
let running = null;
/** @type {Result} */
let result = { columns: [], rows: [], sort: null, filter: null };
/** The sort and filter that are on their way, if the job is one that arranges the result. @type {Arrangement | null} */
let wanted = null;

const showPanel = tabs([['show-grid', 'grid'], ['show-chart', 'chart']], (index) => (index === 0 ? grid.refresh() : chart.draw()));

/** @param {Parameters<typeof message>} content */
export function say(...content) {
  if (messages.childElementCount >= maxMessages) messages.querySelector('.note')?.remove();
  messages.appendChild(message(...content)).scrollIntoView({ block: 'nearest' });
}

/** @param {unknown} error */
export function report(error) {
  const problem = problemOf(error);
  say('error', problem.message, problem.hint);
}

/** @param {Event['progress']} progress */
function showProgress(progress) {
  if (!progress) return;
  status.textContent = progress.text;
  if (progress.done < 0) bar.removeAttribute('value');
  else bar.value = progress.done;
}

/** @param {boolean} busy */
function setBusy(busy) {
  if (!busy && document.activeElement === byId('cancel')) editor.focus();
  byId('cancel').hidden = bar.hidden = !busy;
  byId('run').ariaDisabled = byId('run-all').ariaDisabled = status.ariaBusy = String(busy);
}

/**
 * Runs a job unless another one runs, which may be a change that must not be cancelled unasked.
 * @param {(signal: AbortSignal) => Promise<void>} work
 */
async function job(work) {
  if (running) return say('note', 'Something is still running. Wait for it, or cancel it with Esc.');
  const { signal } = running = new AbortController();
  const began = performance.now();
  messages.replaceChildren();
  showProgress({ text: 'Running…', done: -1 });
  setBusy(true);
  let ending = 'Done in';
  try {
    await work(signal);
  } catch (error) {
    ending = signal.aborted ? 'Cancelled after' : 'Failed after';
    if (!signal.aborted) report(error);
  }
  running = null;
  setBusy(false);
  status.textContent = `${ending} ${duration((performance.now() - began) / 1000)}`;
}

/** Cancels the job, and reports whether there was one. */
export function cancel() {
  running?.abort();
  return running !== null;
}

/** @param {number} index */
function profileColumn(index) {
  const { outcome, columns } = result;
  if (outcome?.subquery) profile.show({ sql: outcome.sql }, index, columns[index]);
  else if (outcome) say('note', 'Only the columns of a SELECT have a profile.');
}

/** @param {Column[]} columns */
function beginResult(columns) {
  result = { columns, rows: [], sort: null, filter: null };
  byId('welcome').hidden = true;
  byId('result').hidden = false;
  byId('result').classList.remove('stale');
  byId('count').textContent = '';
  byId('show-download').hidden = true;
  filter.reset(null);
  grid.show(result);
}

/** Lets the browser paint the first rows before the others keep it busy. A hidden tab has no frames. */
function showFirstRows() {
  grid.refresh();
  return new Promise((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve));
    setTimeout(resolve, 100);
  });
}

/** @param {Outcome} outcome @param {Outcome} original */
function endResult(outcome, original) {
  const { columns, rows } = result;
  result.outcome = outcome;
  result.original = original;
  grid.refresh();
  const count = outcome.more ? `The first ${thousands(rows.length)} rows; there are more` : plural(rows.length, 'row');
  byId('count').textContent = [count, result.filter && 'filtered', plural(columns.length, 'column')].filter(Boolean).join(' · ');
  byId('show-download').hidden = !outcome.query;
  if (outcome.cut) say('warning', `${plural(outcome.cut, 'long value')} cut short on this page. A download has whole values.`);
  chart.show({ columns, rows, more: outcome.more }, original.chart);
}

/**
 * Runs the query of the result again, sorted and filtered. The old rows stay until all new ones are here.
 * @param {Outcome} original
 * @param {Arrangement} arrangement
 * @param {AbortSignal} signal
 */
async function runArranged(original, arrangement, signal) {
  /** @type {Result} */
  const next = { columns: [], rows: [], ...arrangement };
  messages.replaceChildren();
  for await (const event of stream('arrange', { sql: original.sql, ...arrangement }, signal)) {
    showProgress(event.progress);
    if (event.columns) next.columns = event.columns;
    if (event.rows) next.rows.push(...event.rows);
    for (const warning of event.warnings ?? event.outcome?.warnings ?? []) say('warning', warning);
    if (event.outcome) {
      if (next.filter !== result.filter) profile.outdate(false);
      result = next;
      grid.show(result, true);
      endResult(event.outcome, original);
    }
  }
}

/** Changes the sort or the filter. A change that comes while another runs is applied after it. @param {Partial<Arrangement>} change */
function arrange(change) {
  const { original } = result;
  if (!original) return;
  if (!original.subquery) return say('note', 'Only the result of a SELECT can be sorted, because it runs again.');
  const before = wanted ?? { sort: result.sort, filter: result.filter };
  const after = { ...before, ...change };
  if (JSON.stringify(after) === JSON.stringify(before)) return;
  if (wanted) {
    wanted = after;
    return;
  }
  job(async (signal) => {
    wanted = after;
    byId('result').classList.add('stale');
    try {
      for (let done = null; done !== wanted;) {
        done = wanted;
        await runArranged(original, done, signal);
      }
    } finally {
      wanted = null;
      byId('result').classList.remove('stale');
    }
  });
}

/** Goes from the order of the query to ascending, to descending, and back. @param {number} column */
function sortBy(column) {
  const { sort } = wanted ?? result;
  if (sort?.column !== column) arrange({ sort: { column, descending: false } });
  else arrange({ sort: sort.descending ? null : { column, descending: true } });
}

/**
 * Runs a script and shows its last result. Rows of a statement that fails are removed again.
 * @param {Script} script
 * @param {boolean} remember it in the history
 * @param {AbortSignal} signal
 */
async function runScript({ sql, from, cursor }, remember, signal) {
  let [open, shown, changes] = [false, false, true];
  const isInEditor = () => editor.text().startsWith(sql, from);
  /** @param {string} statement */
  const isWhole = (statement) => statement === sql.trim().replace(/;$/, '').trimEnd();
  editor.clearMarks();
  profile.outdate(false);
  byId('result').classList.add('stale');
  try {
    for await (const event of stream('query', { sql, cursor, remember }, signal)) {
      showProgress(event.progress);
      if (event.statement && isInEditor() && !isWhole(sql.slice(event.statement.from, event.statement.to))) editor.markStatement(event.statement);
      if (event.columns) {
        open = true;
        beginResult(event.columns);
      }
      if (event.rows) {
        const first = result.rows.length === 0;
        result.rows.push(...event.rows);
        if (first) await showFirstRows();
      }
      if (event.outcome) {
        if (event.outcome.message) say('note', event.outcome.message);
        for (const warning of event.outcome.warnings) say('warning', warning);
        profile.outdate(!event.outcome.query);
        if (open) {
          endResult(event.outcome, event.outcome);
          filter.reset(event.outcome.subquery ? result.columns : null);
        }
        [open, shown] = [false, shown || open];
        changes = !event.outcome.query || (cursor === undefined && !isWhole(event.outcome.sql));
      }
    }
  } catch (error) {
    const { at } = problemOf(error);
    if (at !== undefined && isInEditor()) editor.markError(from + at);
    throw error;
  } finally {
    if (open || !shown) byId('result').hidden = true;
    if (changes) tables.refresh().catch(() => {}); // the script has reported a lost connection
  }
}

/** @param {Script} script of the user */
function run(script) {
  if (script.sql.trim()) job((signal) => runScript(script, true, signal));
}

/** Runs the selection, or else the statement at the cursor. */
export const runCurrent = () => run(editor.current());
export const runAll = () => run({ sql: editor.text(), from: 0 });

/** Shows and runs a script that the user has not written. @param {string} sql @param {boolean} remember @param {AbortSignal} signal */
function runGenerated(sql, remember, signal) {
  if (!queries.offer(sql)) say('note', sql);
  showPanel(0);
  return runScript({ sql, from: 0 }, remember, signal);
}

/** @param {string} sql */
export const preview = (sql) => job((signal) => runGenerated(sql, false, signal));

/** Makes a table of each file. @param {File[]} files */
export const open = (files) => job(async (signal) => {
  for (const file of files) {
    try {
      const { sql, table } = await upload(file, signal, (done) => showProgress({ text: `Copying ${file.name}`, done }));
      await runGenerated(sql, true, signal);
      const made = (await tables.refresh()).find((t) => t.name === table);
      if (made) await tables.expand(made);
      queries.offer(sql.slice(sql.lastIndexOf('\n') + 1)); // running the LOAD again would fail
    } catch (error) {
      if (signal.aborted || file === files.at(-1)) throw error;
      report(error);
    }
  }
});

/** @param {string} format */
const download = (format) => job(async (signal) => {
  for await (const { progress, ticket, saved } of stream('download', { sql: result.outcome?.sql, format, name: 'result' }, signal)) {
    showProgress(progress);
    if (ticket) Object.assign(document.createElement('a'), { href: `download/${ticket}`, download: '' }).click();
    if (saved) say('note', `${saved.name}: ${plural(saved.rows, 'row')} downloaded`);
    for (const warning of saved?.warnings ?? []) say('warning', warning);
  }
});

grid.onHeader({ sort: sortBy, profile: profileColumn });
filter.onChange((chosen) => arrange({ filter: chosen }));
byId('run').addEventListener('click', runCurrent);
byId('run-all').addEventListener('click', runAll);
byId('cancel').addEventListener('click', cancel);
byId('show-download').addEventListener('click', () => dialogById('download').showModal());
byId('download').addEventListener('click', (event) => {
  const format = within(event, 'button')?.getAttribute('value');
  if (!format) return;
  dialogById('download').close();
  download(format);
});
