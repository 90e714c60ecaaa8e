// The state of a cluster, asked for each second while it is visible.

import { call, problemOf } from './api.js';
import { byId, duration, html, message, plural, thousands, within } from './dom.js';

/** @import {Answers, Line} from './types.js' */
/** @typedef {[title: string, classes: string, content: (line: Line) => Node | string]} Field */

let watching = new AbortController();
/** The answer to the last KILL that failed. */
let refusal = '';

/** @param {'good' | 'warn' | 'bad'} kind @param {string} text */
const badge = (kind, text) => html('span', { class: `badge ${kind}` }, text);
/** @param {string} name @returns {(line: Line) => string} */
const count = (name) => (line) => (line[name] === undefined ? '' : thousands(Number(line[name])));
/** Older nodes have no column for the state. @param {Line} node */
const isSilent = (node) => (node.state ? node.state === 'silent' : Boolean(node.repair?.startsWith('does not answer')));
/** @param {Line} node */
const isDown = (node) => node.chunks === undefined || isSilent(node);

/** @param {Line} node */
function repair({ repair: text = '' }) {
  const [, done, max] = /^(\d+) of (\d+) chunks/.exec(text) ?? [];
  return html('span', {}, max && html('progress', { value: done, max }), text);
}

/** @type {Record<'nodes' | 'replicas' | 'queries', {empty: string, fields: Field[]}>} */
const sheets = {
  nodes: { empty: 'No nodes.', fields: [
    ['Node', '', (n) => html('span', {}, html('b', {}, n.node), n.here === 'true' && html('small', {}, ' connected'))],
    ['State', '', (n) => (isDown(n) ? badge('bad', isSilent(n) ? 'no answer' : 'down') : Number(n.lacks) ? badge('warn', 'lacks chunks') : badge('good', 'up'))],
    ['Role', '', (n) => n.role ?? ''], ['Lag', 'number', count('lag')],
    ['Address', '', (n) => n.address ?? ''],
    ['Chunks', 'number', count('chunks')], ['Lacks', 'number', count('lacks')], ['Repair', 'wide', repair],
  ] },
  replicas: { empty: 'No tables to show.', fields: [
    ['Table', '', (t) => html('b', {}, t.table)],
    ['State', '', (t) => (Number(t.none) ? badge('bad', 'unavailable') : Number(t.few) ? badge('warn', 'under-replicated') : badge('good', 'replicated'))],
    ['Chunks', 'number', count('chunks')], ['Copies', 'number', count('copies')], ['With too few', 'number', count('few')],
    ['With none', 'number', count('none')], ['Surplus', 'number', count('surplus')],
  ] },
  queries: { empty: 'Nothing is running.', fields: [
    ['Node', '', (q) => q.node ?? ''], ['Client', '', (q) => q.client ?? ''], ['Time', 'number', (q) => duration(Number(q.seconds))],
    ['Memory', 'number', (q) => `${thousands(Math.ceil(Number(q.memory) / 1e6))} MB`], ['Statement', 'wide', (q) => html('code', {}, q.statement)],
    ['Waiting for', '', (q) => q.waiting ?? ''],
    ['', '', (q) => html('button', { 'data-id': q.id, 'aria-label': `Kill ${q.id}` }, 'Kill')],
  ] },
};

/**
 * Replaces only the nodes that differ, so that a button keeps its focus and a click is not lost.
 * @param {Element} parent @param {Node[]} children
 */
function update(parent, children) {
  children.forEach((child, i) => {
    const old = parent.childNodes[i];
    if (!old) parent.append(child);
    else if (old instanceof Element && old.matches('table, tbody, tr') && old.nodeName === child.nodeName) update(old, [...child.childNodes]);
    else if (!old.isEqualNode(child)) old.replaceWith(child);
  });
  while (parent.childNodes.length > children.length) parent.lastChild?.remove();
}

/** @param {Answers['cluster']} state */
function draw(state) {
  state.nodes.sort((a, b) => String(a.node).localeCompare(String(b.node)));
  for (const name of /** @type {const} */ (['nodes', 'replicas', 'queries'])) {
    const { empty, fields } = sheets[name];
    update(byId(name), [state[name].length === 0 ? html('p', { class: 'muted' }, empty) : html('table', {},
      html('thead', {}, html('tr', {}, ...fields.map(([title, classes]) => html('th', { class: classes }, title)))),
      html('tbody', {}, ...state[name].map((line) => html('tr', {}, ...fields.map(([, classes, content]) => html('td', { class: classes }, content(line)))))))]);
  }
  const down = state.nodes.filter(isDown).length;
  const leader = state.nodes.find((n) => n.role === 'leader' && !isDown(n));
  const [few, none] = ['few', 'none'].map((name) => state.replicas.reduce((sum, t) => sum + Number(t[name] ?? 0), 0));
  const chunks = none ? badge('bad', `${plural(none, 'chunk')} unavailable`) : few ? badge('warn', `${plural(few, 'chunk')} under-replicated`) : badge('good', 'all chunks replicated');
  update(byId('health'), [
    badge(down ? 'warn' : 'good', `${state.nodes.length - down} of ${plural(state.nodes.length, 'node')} up`),
    ...(state.replicas.length ? [chunks] : []),
    ...(leader ? [badge('good', `leader: ${leader.node}`)] : []),
    ...state.warnings.map((warning) => message('warning', warning)),
    ...(refusal ? [message('error', refusal)] : []),
  ]);
}

/** @param {boolean} visible */
export async function watch(visible) {
  watching.abort();
  refusal = '';
  const { signal } = watching = new AbortController();
  while (visible && !signal.aborted) {
    try {
      if (!document.hidden) draw(await call('cluster', {}, { signal }));
      byId('cluster').classList.remove('stale');
    } catch (error) {
      if (signal.aborted) return;
      update(byId('health'), [message('error', problemOf(error).message, 'The lists below are out of date.')]);
      byId('cluster').classList.add('stale');
    }
    await new Promise((resolve) => { setTimeout(resolve, 1000); });
  }
}

byId('queries').addEventListener('click', async (event) => {
  const id = within(event, 'button')?.dataset.id;
  if (id) refusal = await call('kill', { id }).then(() => '', (error) => problemOf(error).message);
});
