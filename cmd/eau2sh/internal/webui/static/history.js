// The history, which the page shares with the prompt.

import { call } from './api.js';
import { byId, dialogById, html, inputById, within } from './dom.js';
import * as queries from './queries.js';

const dialog = dialogById('history');
const search = inputById('history-search');
const list = byId('history-list');
const maxShown = 200;
/** The newest first. @type {string[]} */
let entries = [];

function draw() {
  const found = entries.filter((entry) => entry.toLowerCase().includes(search.value.toLowerCase())).slice(0, maxShown);
  list.replaceChildren(...found.map((entry) => html('button', { value: entry }, html('code', {}, entry.slice(0, 400)))));
  if (found.length === 0) list.append(html('p', { class: 'muted' }, entries.length ? 'No statement has this text.' : 'The statements that you run appear here.'));
}

/** @param {Element | null} button */
function take(button) {
  if (!(button instanceof HTMLButtonElement)) return;
  dialog.close();
  queries.open(button.value, { keepDraft: false });
}

export async function open() {
  entries = [...new Set((await call('history')).reverse())];
  search.value = '';
  draw();
  dialog.showModal();
}

search.addEventListener('input', draw);
list.addEventListener('click', (event) => take(within(event, 'button')));
dialog.addEventListener('keydown', (event) => {
  const stops = [search, ...list.querySelectorAll('button')];
  const at = stops.findIndex((stop) => stop === document.activeElement);
  if (event.key === 'ArrowDown' || event.key === 'ArrowUp') stops[at + (event.key === 'ArrowDown' ? 1 : -1)]?.focus();
  else if (event.key === 'Enter' && at === 0) take(list.firstElementChild);
  else if (event.key === 'Escape') dialog.close(); // also if the search has a text
  else return;
  event.preventDefault();
});
