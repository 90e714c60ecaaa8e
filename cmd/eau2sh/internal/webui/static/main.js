// The start of the page, and what concerns all of it: links, keys, the theme and dropped files.

import { login, problemOf } from './api.js';
import * as cluster from './cluster.js';
import { byId, dialogById, html, inputById, tabs } from './dom.js';
import * as editor from './editor.js';
import * as filter from './filter.js';
import * as history from './history.js';
import * as jobs from './jobs.js';
import * as profile from './profile.js';
import * as queries from './queries.js';
import * as tables from './tables.js';

const showView = tabs([['show-sql', 'workspace'], ['show-cluster', 'cluster']], (index) => cluster.watch(index === 1));
const openHistory = () => history.open().catch(jobs.report);
const locked = () => !byId('locked').hidden;

/** Shows or hides the tables in a narrow window. @param {boolean} open */
function setDrawer(open) {
  byId('drawer').ariaExpanded = String(open);
  byId('sidebar').classList.toggle('open', open);
  if (!open) return;
  showView(0);
  byId('tables').focus();
}

/** @param {string | null} theme light, dark, or null for that of the system */
function setTheme(theme) {
  const dark = theme ? theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  document.documentElement.style.colorScheme = theme ?? '';
  byId('theme').textContent = dark ? 'Light' : 'Dark';
  byId('theme').ariaLabel = `Switch to the ${dark ? 'light' : 'dark'} theme`;
  if (theme) localStorage.setItem('theme', theme);
}

/** Opens the link in the address. It may fill the editor, but never runs that text. */
async function start() {
  const link = new URLSearchParams(location.hash.slice(1));
  window.history.replaceState(null, '', location.pathname);
  let session;
  try {
    session = await login(link.get('code'));
  } catch (error) {
    byId('locked-reason').textContent = problemOf(error).message;
  }
  byId('locked').hidden = Boolean(session);
  byId('views').hidden = !session?.cluster;
  showView(0);
  byId('workspace').hidden = !session;
  if (!session) return;
  document.title = `eau2 · ${session.title}`;
  byId('title').textContent = session.title;
  editor.start(session.keywords);
  const { reloaded, warnings } = await queries.start();
  const sql = link.get('sql');
  if (sql !== null) queries.open(sql, { keepDraft: true });
  editor.focus();
  const [first] = await tables.refresh();
  byId('welcome').hidden = Boolean(first);
  if (first) {
    const preview = `SELECT * FROM ${first.sql}`;
    if (sql === null && (!reloaded || ['', preview].includes(editor.text()))) jobs.preview(preview);
    tables.expand(first);
  }
  for (const warning of [...session.warnings, ...warnings]) jobs.say('warning', warning);
}

tables.onChoice(({ table, column, index = 0 }) => {
  if (column) return profile.show({ table: table.name }, index, column);
  if (byId('drawer').offsetParent) byId('drawer').focus();
  setDrawer(false);
  return jobs.preview(`SELECT * FROM ${table.sql}`);
});

/** By the code of the key, since Alt changes the character on a Mac. @type {Record<string, (() => void) | undefined>} */
const altKeys = {
  Digit1: () => setDrawer(true),
  Digit2: editor.focus,
  Digit3: () => byId(byId('grid').hidden ? 'chart-area' : 'grid').focus(),
  Digit4: filter.focus,
  KeyH: openHistory,
  KeyR: queries.askName,
  KeyT: queries.add,
};

addEventListener('keydown', (event) => {
  if (locked() || event.defaultPrevented || document.querySelector('dialog[open]')) return;
  // Some keyboards type [ or # with Alt and a digit.
  const shortcut = event.altKey && !event.ctrlKey && !/^[#@[\]{}|]$/.test(event.key) && altKeys[event.code];
  if (shortcut) {
    showView(0);
    setDrawer(false);
    shortcut();
  } else if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !byId('workspace').hidden) {
    if (event.shiftKey) jobs.runAll();
    else jobs.runCurrent();
  } else if (event.key !== 'Escape') {
    return;
  } else if (!(byId('profile').contains(document.activeElement) ? profile.close() : jobs.cancel() || profile.close())) {
    if (byId('drawer').offsetParent && byId('sidebar').contains(document.activeElement)) byId('drawer').focus();
    return setDrawer(false);
  }
  event.preventDefault();
});

/** @param {FileList | null | undefined} files */
function openFiles(files) {
  if (!files?.length || locked()) return;
  showView(0);
  setDrawer(false);
  jobs.open([...files]);
}

for (const type of /** @type {const} */ (['dragover', 'dragleave', 'drop'])) {
  addEventListener(type, (event) => {
    if (!event.dataTransfer?.types.includes('Files')) return;
    event.preventDefault();
    byId('dropzone').hidden = type !== 'dragover';
    if (type === 'drop') openFiles(event.dataTransfer.files);
  });
}

inputById('file').addEventListener('change', () => {
  openFiles(inputById('file').files);
  inputById('file').value = '';
});
byId('open').addEventListener('click', () => byId('file').click());
byId('drawer').addEventListener('click', () => setDrawer(byId('drawer').ariaExpanded !== 'true'));
byId('editor').addEventListener('pointerdown', () => setDrawer(false));
byId('theme').addEventListener('click', () => setTheme(byId('theme').textContent === 'Dark' ? 'dark' : 'light'));
byId('show-help').addEventListener('click', () => dialogById('help').showModal());
byId('show-history').addEventListener('click', openHistory);
const control = navigator.userAgent.includes('Mac') ? '⌘' : 'Ctrl';
byId('run').append(' ', html('kbd', {}, `${control} Enter`));
byId('run-all').title = `${control} Shift Enter`;
addEventListener('hashchange', () => start().catch(jobs.report));
setTheme(localStorage.getItem('theme'));
start().catch(jobs.report);
