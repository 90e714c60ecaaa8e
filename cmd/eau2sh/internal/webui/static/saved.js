// The queries of the editor's tabs, which the server keeps in files. Each change of a query makes a
// new revision, and a save removes only revisions that this window has had: see saved.go.

import { call, problemOf } from './api.js';

/** @import {SavedQuery} from './types.js' */

/**
 * @typedef {object} State what a window knows about a query besides its file
 * @property {'changed' | 'sent' | 'saved'} state of its revision
 * @property {string[]} replaces older revisions, which may still have files
 * @property {string} [offered] a text that the page has put there, and so is not worth saving
 * @property {boolean} [redacted] its file lacks the secrets of its URLs
 * @typedef {SavedQuery & State} Query
 */

/** Milliseconds from a change to its save. */
const delay = 250;
/** A request that outlives its page may have 64 KiB, which is at least this many characters. */
const lastSaveLength = 10_000;

/** In the order of their tabs. @type {Query[]} */
export let queries = [];
/** Why the last save has failed, or ''. */
export let failure = '';
/** Saves and loads run one after the other. @type {Promise<unknown>} */
let queue = Promise.resolve();
let timer = 0;
let settled = () => {};

/**
 * @template T
 * @param {() => Promise<T>} work
 */
function enqueue(work) {
  const done = queue.then(work);
  queue = done.catch(() => {});
  return done;
}

/** Reports whether the user has given the query its name. @param {Query} query */
export const isNamed = (query) => !/^Query \d+$/.test(query.name);
/** Reports whether the user has written the text of the query. @param {Query} query */
export const isWritten = (query) => query.sql.trim() !== '' && query.sql !== query.offered;
/** @param {Query} query */
export const isWorthSaving = (query) => isNamed(query) || isWritten(query);
export const unsaved = () => queries.filter((query) => query.state !== 'saved');

/** Returns the first name that no query has. @param {(n: number) => string} nameOf */
function freeName(nameOf) {
  for (let n = 1; ; n++) {
    if (!queries.some((query) => query.name === nameOf(n))) return nameOf(n);
  }
}

/** Adds an empty query. */
export function add() {
  /** @type {Query} */
  const query = {
    revision: crypto.randomUUID(), name: freeName((n) => `Query ${n}`), sql: '', created: Date.now(), changed: Date.now(),
    state: 'saved', replaces: [],
  };
  queries.push(query);
  return query;
}

/**
 * Changes a query, and saves it soon.
 * @param {Query} query
 * @param {{name?: string, sql?: string, offered?: string}} fields
 */
export function change(query, fields) {
  if (query.state !== 'changed') {
    query.replaces.push(query.revision);
    query.revision = crypto.randomUUID();
  }
  Object.assign(query, fields, { state: 'changed', changed: Date.now() });
  clearTimeout(timer);
  timer = window.setTimeout(save, delay);
}

/** @param {Query} query @param {boolean} last the page is about to close */
async function send(query, last) {
  const { revision, name, sql, created, changed } = query;
  const replaces = [...query.replaces];
  const file = isWorthSaving(query) ? { revision, name, sql, created, changed } : null;
  query.state = 'sent';
  if (file || replaces.length > 0) {
    query.redacted = (await call('save', { query: file, replaces }, { keepalive: last })).redacted;
  }
  query.replaces = query.replaces.filter((old) => !replaces.includes(old));
  if (query.revision === revision) query.state = 'saved';
}

/** Saves all changes now. If that fails, the next change or save tries again. */
export const save = () => enqueue(async () => {
  failure = '';
  for (const query of unsaved()) {
    await send(query, false).catch((error) => { failure = problemOf(error).message; });
  }
  settled();
});

/** Saves all changes while the page closes, and reports whether that can be trusted to work. */
export function saveLast() {
  const left = unsaved().filter(isWorthSaving);
  const fits = left.reduce((length, query) => length + query.sql.length, 0) <= lastSaveLength;
  for (const query of unsaved()) send(query, fits).catch(() => {});
  return left.length === 0 || (fits && !failure);
}

/** Deletes a query, but no version of it that another window has saved. @param {Query} query */
export const remove = (query) => enqueue(async () => {
  if (isWorthSaving(query) || query.state !== 'saved') await call('save', { replaces: [...query.replaces, query.revision] });
  queries = queries.filter((other) => other !== query);
});

/** Takes the queries that this window had before a reload. @param {Query[]} kept */
export function restore(kept) {
  queries = kept;
  for (const query of unsaved()) query.state = 'sent';
}

/**
 * Takes over what other windows have saved or deleted, and returns warnings. A query that is shown or
 * not saved yet stays as it is, beside the version of the other window.
 * @param {() => Query | undefined} shown
 */
export const load = (shown) => enqueue(async () => {
  const { queries: files, warnings } = await call('queries');
  /** @param {Query} query */
  const isGone = (query) => query.state === 'saved' && isWorthSaving(query) && !files.some((file) => file.revision === query.revision);
  const known = new Set(queries.flatMap((query) => [query.revision, ...query.replaces]));
  queries = queries.filter((query) => query === shown() || !isGone(query));
  for (const query of queries.filter(isGone)) change(query, {});
  for (const file of files.filter(({ revision }) => !known.has(revision))) {
    queries.push({ ...file, state: 'saved', replaces: [] });
  }
  queries.sort((a, b) => a.created - b.created || a.changed - b.changed);
  return warnings;
});

/** @param {() => void} f is called after each save, also if it has failed */
export function onSettled(f) {
  settled = f;
}
