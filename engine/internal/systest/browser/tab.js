// Processes of eau2sh, and tabs that show their pages. A test fails if its page throws, breaks its
// Content-Security-Policy, or asks for anything but its own server.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after } from 'node:test';
import { chromium } from 'playwright-core';

/** @import {TestContext} from 'node:test' */

export const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: ['--disable-gpu', '--disable-quic'] });
const root = mkdtempSync(join(tmpdir(), 'eau2-browser-'));
after(async () => {
  await browser.close();
  rmSync(root, { recursive: true, maxRetries: 3 });
});

/**
 * Starts eau2sh in a new directory. The end of the test ends it.
 * @param {TestContext} t
 * @param {string[]} args
 * @param {Record<string, string>} [files] in the directory
 * @param {Record<string, string>} [env] more variables
 */
export function start(t, args, files = {}, env = {}) {
  const dir = mkdtempSync(join(root, 'home-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
  const child = spawn(process.env.EAU2SH ?? '', args, { cwd: dir, env: { ...process.env, HOME: dir, TMPDIR: dir, BROWSER: 'none', EAU2_QUERIES: '', EAU2_HISTORY: '', ...env } });
  const exited = once(child, 'exit');
  const kill = () => {
    child.kill('SIGKILL');
    return exited;
  };
  t.after(kill);
  let errors = '';
  child.stderr.on('data', (text) => { errors += text; });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  /** Returns the last word of the next line of its output. */
  const word = async () => {
    const { value } = await lines.next();
    assert.ok(value, `eau2sh has ended: ${errors}`);
    return String(value).replace(/.* /, '');
  };
  return { kill, word, dir };
}

/**
 * Opens a link in a browser that has seen nothing before.
 * @param {TestContext} t
 * @param {string} link
 * @param {import('playwright-core').BrowserContextOptions} [options]
 */
export async function visit(t, link, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 720 }, ...options });
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  /** @type {string[]} */
  const problems = [];
  page.on('pageerror', (error) => problems.push(String(error.stack)));
  page.on('console', (line) => !line.text().startsWith('Failed to load resource') && problems.push(line.text()));
  page.on('request', (request) => new URL(request.url()).origin !== new URL(link).origin && problems.push(request.url()));
  t.after(async () => {
    await context.close();
    assert.deepEqual(problems, []);
  });
  await page.goto(link);
  await page.waitForSelector('#query-tabs button, #locked:not([hidden])');
  const idle = () => page.waitForSelector('#status[aria-busy=false]', { state: 'attached' });
  /** @param {string} sql */
  const begin = async (sql) => {
    await page.fill('#sql', sql);
    await page.press('#sql', 'Control+Shift+Enter');
  };
  return {
    page, problems, idle, begin,
    /** @param {string} sql */
    run: (sql) => begin(sql).then(idle),
    /** @param {string} selector */
    texts: (selector) => page.locator(selector).allTextContents(),
    /** @param {string} selector @param {string | RegExp} text */
    see: (selector, text) => page.locator(selector, { hasText: text }).first().waitFor(),
    /** @param {string[]} keys */
    async press(...keys) {
      for (const key of keys) await page.keyboard.press(key);
    },
  };
}

/**
 * Starts eau2sh --web, and waits until its page shows the first table, or that there is none.
 * @param {TestContext} t
 * @param {string[]} [args]
 * @param {Record<string, string>} [files]
 * @param {import('playwright-core').BrowserContextOptions} [options]
 */
export async function open(t, args = [], files = {}, options = {}) {
  const shell = start(t, ['--web', ...args], files);
  const link = await shell.word();
  const tab = await visit(t, link, options);
  await tab.page.waitForSelector('#status[aria-busy=false], #welcome:not([hidden])');
  return { ...tab, shell, link };
}
