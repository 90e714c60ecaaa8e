// The tabs above the editor. Each has a query with a name, and the editor shows one of them.

import { problemOf } from './api.js';
import { byId, dialogById, html, inputById, within } from './dom.js';
import * as editor from './editor.js';
import * as saved from './saved.js';

/** @import {Query} from './saved.js' */

const list = byId('query-tabs');
const note = byId('saved');
const renaming = dialogById('rename');
const deleting = dialogById('delete');

/** The query in the editor. @type {Query} */
let shown;

/** Lets a reload find the shown query and those that are not saved, even if eau2sh has ended. */
function keepForReload() {
  try {
    sessionStorage.setItem('queries', JSON.stringify([shown, ...saved.unsaved().filter((query) => query !== shown)]));
  } catch { // they are too large, and only the server has them
    sessionStorage.removeItem('queries');
  }
}

function drawNote() {
  let text = '';
  if (saved.failure) text = `Not saved: ${saved.failure}`;
  else if (saved.unsaved().some(saved.isWorthSaving)) text = 'Saving…';
  else if (saved.isWorthSaving(shown)) text = shown.redacted ? 'Saved without the secrets in URLs' : 'Saved';
  note.textContent = note.title = text;
  note.classList.toggle('bad', Boolean(saved.failure));
  keepForReload();
}

/** Returns the name of a query, with a number if an earlier tab has the same. @param {Query} query @param {number} index */
function labelOf(query, index) {
  const earlier = saved.queries.slice(0, index).filter((other) => other.name === query.name).length;
  return earlier ? `${query.name} (${earlier + 1})` : query.name;
}

/** Keeps the elements of the tabs, so that both clicks of a double click find the same one. */
function draw() {
  while (list.childElementCount > saved.queries.length) list.lastElementChild?.remove();
  while (list.childElementCount < saved.queries.length) list.append(html('button', { role: 'tab', class: 'clip' }));
  list.querySelectorAll('button').forEach((tab, i) => {
    const query = saved.queries[i];
    tab.textContent = tab.title = labelOf(query, i);
    tab.ariaSelected = String(query === shown);
    tab.tabIndex = query === shown ? 0 : -1;
  });
  drawNote();
}

const shownTab = () => list.querySelectorAll('button')[saved.queries.indexOf(shown)];

/** @param {Query} query */
function show(query) {
  if (query !== shown) editor.load(query.sql);
  shown = query;
  draw();
  shownTab().scrollIntoView({ block: 'nearest', inline: 'nearest' });
}

/** Opens a new tab. */
export function add() {
  show(saved.add());
  editor.focus();
}

/**
 * Puts a text into the editor. It gets a new tab if the shown query has a name of the user's.
 * @param {string} sql
 * @param {{keepDraft: boolean}} options whether a query without such a name is kept, too
 */
export function open(sql, { keepDraft }) {
  const taken = saved.isNamed(shown) ? shown.sql.trim() !== '' : keepDraft && saved.isWritten(shown);
  if (taken && sql !== shown.sql) add();
  editor.setText(sql);
  editor.focus();
}

/** Puts a script into the editor, unless it has the user's own text, and reports whether it did. @param {string} sql */
export function offer(sql) {
  if (sql === shown.sql) return true;
  if (saved.isWritten(shown) || (saved.isNamed(shown) && shown.sql.trim())) return false;
  saved.change(shown, { offered: sql });
  editor.setText(sql);
  return true;
}

export function askName() {
  inputById('rename-text').value = shown.name;
  renaming.showModal();
  inputById('rename-text').select();
}

async function deleteShown() {
  const query = shown;
  const index = saved.queries.indexOf(query);
  try {
    await saved.remove(query);
  } catch (error) {
    note.textContent = `Not deleted: ${problemOf(error).message}`;
    note.classList.add('bad');
    return;
  }
  show(query === shown ? saved.queries[index] ?? saved.queries.at(-1) ?? saved.add() : shown);
  editor.focus();
}

function askToDelete() {
  if (!saved.isWorthSaving(shown)) {
    deleteShown();
    return;
  }
  byId('delete-title').textContent = `Delete “${shown.name}”?`;
  deleting.showModal();
}

/** Shows what other windows have saved, and saves what could not be saved before. */
async function refresh() {
  const warnings = await saved.load(() => shown).catch((error) => [problemOf(error).message]);
  if (shown) draw();
  else show(saved.queries.toSorted((a, b) => b.changed - a.changed)[0] ?? saved.add());
  saved.save();
  return warnings;
}

/**
 * Shows the query that this window had before a reload, or else the one that was changed last.
 * @returns {Promise<{reloaded: boolean, warnings: string[]}>}
 */
export async function start() {
  /** @type {Query[]} */
  const kept = JSON.parse(sessionStorage.getItem('queries') ?? '[]');
  if (!shown && kept.length > 0) {
    saved.restore(kept);
    show(kept[0]);
  }
  return { reloaded: kept.length > 0, warnings: await refresh() };
}

saved.onSettled(drawNote);
editor.onChange((sql) => {
  if (!shown || sql === shown.sql) return;
  saved.change(shown, { sql });
  drawNote();
});

list.addEventListener('click', (event) => {
  const tab = within(event, 'button');
  if (!tab) return;
  show(saved.queries[[...list.children].indexOf(tab)]);
  editor.focus();
});
list.addEventListener('dblclick', (event) => within(event, 'button') && askName());
list.addEventListener('keydown', (event) => {
  const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  if (!step || event.altKey) return;
  event.preventDefault();
  show(saved.queries[saved.queries.indexOf(shown) + step] ?? shown);
  shownTab().focus();
});
byId('add-query').addEventListener('click', add);
byId('rename-query').addEventListener('click', askName);
byId('delete-query').addEventListener('click', askToDelete);
byId('confirm-delete').addEventListener('click', deleteShown);
renaming.addEventListener('submit', () => {
  saved.change(shown, { name: inputById('rename-text').value.trim() || shown.name });
  draw();
});

addEventListener('focus', () => shown && refresh());
addEventListener('blur', () => shown && saved.save());
addEventListener('beforeunload', (event) => {
  if (!saved.saveLast()) event.preventDefault(); // the browser asks whether to leave
});
