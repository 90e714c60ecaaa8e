// Requests to the server. The token lives in sessionStorage, so it survives a reload but not the tab.

/** @import {Answers, Event} from './types.js' */
/** @typedef {Pick<RequestInit, 'signal' | 'keepalive'>} Sending */

/** An error of the server, or of the connection to it. */
export class Problem extends Error {
  /** @param {{message: string, hint?: string, at?: number}} problem */
  constructor({ message, hint, at }) {
    super(message);
    this.hint = hint;
    this.at = at;
  }
}

const gone = () => new Problem({ message: 'eau2sh does not answer.', hint: 'If it has ended, start eau2sh --web again and open its new link.' });
const authorization = () => `Bearer ${sessionStorage.getItem('token')}`;

/** @param {unknown} error */
export const problemOf = (error) => (error instanceof Problem ? error : error instanceof TypeError ? gone() : new Problem({ message: String(error) }));

/**
 * @param {string} name
 * @param {object} request
 * @param {Sending} options
 */
async function post(name, request, options) {
  const response = await fetch(`api/${name}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', Authorization: authorization() },
    body: JSON.stringify(request),
    ...options,
  });
  if (!response.ok) throw new Problem(await response.json());
  return response;
}

/**
 * @template {keyof Answers} Name
 * @param {Name} name
 * @param {object} [request]
 * @param {Sending} [options]
 * @returns {Promise<Answers[Name]>}
 */
export const call = async (name, request = {}, options = {}) => (await post(name, request, options)).json();

/**
 * Trades the code of a link for the token. A tab that has one does not need the code.
 * @param {string | null} code
 */
export async function login(code) {
  try {
    if (code) sessionStorage.setItem('token', (await call('login', { code })).token);
  } catch (error) {
    if (!sessionStorage.getItem('token')) throw error;
  }
  return call('session');
}

/**
 * Yields the events of a stream. It throws if the stream has an error or breaks off. The signal
 * closes the request, which cancels its statement.
 * @param {'query' | 'arrange' | 'profile' | 'download'} name
 * @param {object} request
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Event>}
 */
export async function* stream(name, request, signal) {
  const { body } = await post(name, request, { signal });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = ''; ;) {
    const piece = (await reader?.read())?.value;
    if (piece === undefined) throw gone();
    const lines = piece.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    for (const line of lines) {
      signal.throwIfAborted();
      /** @type {Event} */
      const event = JSON.parse(line);
      if (event.error) throw new Problem(event.error);
      if (event.end) return;
      yield event;
    }
  }
}

/**
 * Sends a file, and returns the script that makes a table of it. fetch cannot report this progress.
 * @param {File} file
 * @param {AbortSignal} signal
 * @param {(done: number) => void} progress
 * @returns {Promise<{sql: string, table: string}>}
 */
export function upload(file, signal, progress) {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open('POST', `api/upload?${new URLSearchParams({ name: file.name })}`);
    request.setRequestHeader('Content-Type', 'application/octet-stream');
    request.setRequestHeader('Authorization', authorization());
    request.responseType = 'json';
    request.upload.onprogress = (event) => progress(event.loaded / event.total);
    request.onload = () => (request.status === 200 ? resolve(request.response) : reject(new Problem(request.response)));
    request.onerror = request.onabort = () => reject(new Problem({
      message: `${file.name} could not be copied.`,
      hint: "A folder or a very large file can be named in a query instead, as in FROM '/data/sales'.",
    }));
    signal.addEventListener('abort', () => request.abort());
    request.send(file);
  });
}
