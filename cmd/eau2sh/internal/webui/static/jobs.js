// What takes time and can be cancelled: scripts, downloads and dropped files. One runs at a time.

import { problemOf, stream, upload } from './api.js';
import * as chart from './chart.js';
import { byId, dialogById, duration, message, plural, tabs, thousands, within } from './dom.js';
import * as editor from './editor.js';
import * as grid from './grid.js';
import * as profile from './profile.js';
import * as tables from './tables.js';

/** @import {Cell, Column, Event, Outcome} from './types.js' */
/** @typedef {{columns: Column[], rows: Cell[][], outcome?: Outcome}} Result */

const messages = byId('messages');
const status = byId('status');
const bar = /** @type {HTMLProgressElement} */ (byId('progress'));
const maxMessages = 200;

/** @type {AbortController | null} */
let running = null;
/** @type {Result} */
let result = { columns: [], rows: [] };

const showPanel = tabs([['show-grid', 'grid'], ['show-chart', 'chart']], (index) => index === 0 && grid.refresh());

/** @param {Parameters<typeof message>} content */
function say(...content) {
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
  byId('run').ariaDisabled = status.ariaBusy = String(busy);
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
  result = { columns, rows: [] };
  byId('welcome').hidden = true;
  byId('result').hidden = false;
  byId('result').classList.remove('stale');
  byId('count').textContent = '';
  byId('show-download').hidden = true;
  grid.show(result, profileColumn);
}

/** Lets the browser paint the first rows before the others keep it busy. A hidden tab has no frames. */
function showFirstRows() {
  grid.refresh();
  return new Promise((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve));
    setTimeout(resolve, 100);
  });
}

/** @param {Outcome} outcome */
function endResult(outcome) {
  const { columns, rows } = result;
  result.outcome = outcome;
  grid.refresh();
  const count = outcome.more ? `The first ${thousands(rows.length)} rows; there are more` : plural(rows.length, 'row');
  byId('count').textContent = `${count} · ${plural(columns.length, 'column')}`;
  byId('show-download').hidden = !outcome.query;
  if (outcome.cut) say('warning', `${plural(outcome.cut, 'long value')} cut short on this page. A download has whole values.`);
  chart.show({ columns, rows, more: outcome.more }, outcome.chart);
}

/**
 * Runs a script and shows its last result. Rows of a statement that fails are removed again.
 * @param {string} sql
 * @param {number} from where the script is in the editor
 * @param {boolean} remember it in the history
 * @param {AbortSignal} signal
 */
async function runScript(sql, from, remember, signal) {
  let [open, shown, changes] = [false, false, true];
  editor.markError(-1);
  profile.outdate(false);
  byId('result').classList.add('stale');
  try {
    for await (const event of stream('query', { sql, remember }, signal)) {
      showProgress(event.progress);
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
        if (open) endResult(event.outcome);
        [open, shown] = [false, shown || open];
        changes = !event.outcome.query || event.outcome.sql !== sql.trim().replace(/\s*;$/, '');
      }
    }
  } catch (error) {
    const { at } = problemOf(error);
    if (at !== undefined && editor.text().startsWith(sql, from)) editor.markError(from + at);
    throw error;
  } finally {
    if (open || !shown) byId('result').hidden = true;
    if (changes) tables.refresh().catch(() => {}); // the script has reported a lost connection
  }
}

/** Runs the selection or the text of the editor. */
export function run() {
  const { sql, from } = editor.script();
  if (sql.trim()) job((signal) => runScript(sql, from, true, signal));
}

/** Puts a script into the editor, unless it has the user's own text, and reports whether it did. @param {string} sql */
function offer(sql) {
  if (editor.text().trim() && editor.text() !== sessionStorage.getItem('offered')) return false;
  editor.setText(sql);
  sessionStorage.setItem('offered', sql);
  return true;
}

/** Shows and runs a script that the user has not written. @param {string} sql @param {boolean} remember @param {AbortSignal} signal */
function runGenerated(sql, remember, signal) {
  if (!offer(sql)) say('note', sql);
  showPanel(0);
  return runScript(sql, 0, remember, signal);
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
      offer(sql.slice(sql.lastIndexOf('\n') + 1)); // running the LOAD again would fail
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

byId('run').addEventListener('click', run);
byId('cancel').addEventListener('click', cancel);
byId('show-download').addEventListener('click', () => dialogById('download').showModal());
byId('download').addEventListener('click', (event) => {
  const format = within(event, 'button')?.getAttribute('value');
  if (!format) return;
  dialogById('download').close();
  download(format);
});
