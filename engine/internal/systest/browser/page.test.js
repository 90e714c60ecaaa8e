// The page of eau2sh --web, used as people use it. The guards of the server have tests in Go.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { open, start, visit } from './tab.js';

const sales = { 'sales.csv': `day,region,units,price\n${Array.from({ length: 90 }, (_, i) =>
  `${new Date(Date.UTC(2024, 0, 1 + Math.floor(i / 3))).toISOString().slice(0, 10)},${['north', 'south', 'east'][i % 3]},${i},${i % 10 ? (i * 7) % 31 + 0.5 : ''}\n`).join('')}` };
const makeBig = 'CREATE TABLE big AS SELECT n FROM generate_series(1, 20000) AS g (n)';
const endless = 'SELECT COUNT(*) FROM big a, big b, big c WHERE a.n + b.n + c.n < 0';
const firstRow = '#grid [aria-rowindex="2"] .cell';

test('the first table is shown with its types, and a reload keeps the tab in', async (t) => {
  const { page, texts, see, run } = await open(t, ['sales.csv'], sales);
  assert.deepEqual(await texts('#grid [role=columnheader] small'), ['DATE', 'STRING', 'INT', 'FLOAT']);
  assert.deepEqual(await texts(firstRow), ['2024-01-01', 'north', '0', 'NULL']);
  await see('#tables [aria-level="2"]', 'dayDATE');
  assert.equal(new URL(page.url()).hash, '');
  assert.deepEqual(await page.context().cookies(), []);
  await run('SELECT 9007199254740993 AS exact');
  assert.deepEqual(await texts(firstRow), ['9007199254740993']);
  await page.reload();
  await see('#tables', 'sales');
  assert.equal(await page.inputValue('#sql'), 'SELECT 9007199254740993 AS exact');
  assert.ok(await page.isHidden('#result'), 'a draft does not run by itself');
  await page.click('#tables b');
  await see('#grid', 'north');
  assert.equal(await page.inputValue('#sql'), 'SELECT 9007199254740993 AS exact', 'showing a table keeps the draft');
});

test('a used link lets nobody in, and the next one does', async (t) => {
  const { link, shell } = await open(t, ['sales.csv'], sales);
  const other = await visit(t, link);
  await other.see('#locked', 'has been used');
  await other.page.goto(await shell.word());
  await other.see('#grid', 'north');
});

test('a link fills the editor, but never runs it', async (t) => {
  const shell = start(t, ['--web', 'sales.csv'], sales);
  const link = await shell.word();
  const { page, see, run, texts } = await visit(t, `${link}&sql=DROP+TABLE+sales`);
  await see('#tables', 'units');
  assert.equal(await page.inputValue('#sql'), 'DROP TABLE sales');
  await page.goto(link.replace(/#.*/, '#sql=DELETE+FROM+sales'));
  await see('#colours', 'DELETE FROM sales');
  assert.equal(await page.locator('[role=tab]').count(), 2, 'a link replaces no draft');
  await run('SELECT COUNT(*) FROM sales');
  assert.deepEqual(await texts(firstRow), ['90']);
});

test('another site can neither run a statement nor frame the page', async (t) => {
  const { page, link, run, texts } = await open(t, ['sales.csv'], sales);
  const site = createServer((_, response) => response.setHeader('Content-Type', 'text/html').end('<p>another site'));
  await once(site.listen(0, '127.0.0.1'), 'listening');
  t.after(() => site.close().closeAllConnections());
  const other = await page.context().newPage();
  await other.goto(`http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (site.address()).port}`);
  const token = await page.evaluate(() => sessionStorage.getItem('token'));
  const outcome = await other.evaluate(async ([base, token]) => {
    const request = { method: 'POST', body: '{"sql": "DELETE FROM sales"}', headers: { 'Content-Type': 'application/json', Authorization: `Bearer ${token}` } };
    await fetch(`${base}/api/query`, { ...request, mode: 'no-cors' }).catch(() => {});
    const frame = Object.assign(document.createElement('iframe'), { src: base });
    await new Promise((resolve) => { document.body.appendChild(frame).onload = resolve; });
    return fetch(`${base}/api/query`, request).then(() => 'answered', () => 'refused');
  }, [new URL(link).origin, token]);
  assert.equal(outcome, 'refused');
  assert.equal(await other.frames()[1].locator('#sql').count(), 0);
  await run('SELECT COUNT(*) FROM sales');
  assert.deepEqual(await texts(firstRow), ['90']);
});

test('names, values, errors and labels stay text', async (t) => {
  const text = '<img src=x onerror=alert(1)>`"\'; DROP TABLE x --';
  const [name, value] = [`\`${text.replace('`', '``')}\``, `'${text.replace("'", "''")}'`];
  const { page, problems, see, run, texts, press } = await open(t, ['-e', `CREATE TABLE ${name} AS SELECT ${value} AS ${name}, 1 AS n, 'http://127.0.0.1:1/' AS url`]);
  assert.deepEqual(await texts(firstRow), [text, '1', 'http://127.0.0.1:1/']);
  assert.equal(await page.textContent('#tables b'), text);
  await page.click('#tables [aria-level="2"]');
  await see('#profile .values', text);
  await page.dblclick(firstRow);
  await see('#value-text', text);
  await press('Escape');
  await page.click('#show-chart');
  await see('#chart-area text.label', '<img src=x');
  await run(`SELECT \`<b>${name.slice(1)}`);
  await see('#messages .error', '<b><img src=x');
  await page.click('#show-history');
  await see('#history-list', '<b><img src=x');
  assert.equal(await page.locator('img, a').count(), 1, 'only the logo');
  await assert.rejects(page.evaluate(() => { document.body.innerHTML = '<b>'; }), /TrustedHTML/);
  assert.match(problems.splice(0).join(), /TrustedHTML/);
});

test('the editor colours, completes, and marks the place of an error', async (t) => {
  const { page, see, run, texts, press, idle } = await open(t, ['sales.csv'], sales);
  await run("SELECT '😀' AS a, -- why\n  sum(prise) FROM sales LIMIT 5");
  assert.deepEqual(await texts('#colours mark'), ['prise']);
  await see('#messages .hint', 'price');
  assert.deepEqual(await texts('#colours :is(.string, .comment, .function, .number)'), ["'😀'", '-- why', 'sum', '5']);
  await page.fill('#sql', '');
  await page.keyboard.type('FROM sa');
  await see('#completions', 'sales');
  await press('Tab');
  await page.keyboard.type('WHERE regi');
  await see('#completions', /^region$/);
  await press('Tab');
  assert.equal(await page.inputValue('#sql'), 'FROM sales WHERE region');
  await page.keyboard.type(" = 'east'; SELECT 2");
  await page.evaluate(() => document.querySelector('textarea')?.setSelectionRange(0, 32));
  await press('Control+Enter');
  await idle();
  await see('#count', '30 rows');
  await press('Alt+h');
  await page.fill('#history-search', 'prise');
  await press('Enter');
  assert.match(await page.inputValue('#sql'), /prise/);
  await press('Control+z');
  assert.match(await page.inputValue('#sql'), /SELECT 2$/);
});

test('Ctrl-Enter runs the statement at the cursor, and with Shift all of them', async (t) => {
  const { page, see, texts, press, idle } = await open(t, ['-e', 'CREATE TABLE t (s STRING)']);
  const count = "SELECT COUNT(*), ';' FROM t";
  await page.fill('#sql', `INSERT INTO t VALUES ('😀;'); -- one; row\n${count};`);
  await press('Control+Enter');
  await idle();
  assert.deepEqual(await texts(firstRow), ['0', ';']);
  assert.equal((await texts('#colours .ran')).join(''), count);
  await press('Control+Home', 'End', 'Control+Enter');
  await see('#tables', '1 row');
  await idle();
  await press('Control+Shift+Enter');
  await idle();
  assert.deepEqual(await texts(firstRow), ['2', ';']);
  assert.deepEqual(await texts('#colours .ran'), []);
});

test('a sort and a filter are of all rows, and profiles, charts and downloads follow them', async (t) => {
  const { page, see, run, texts, press, idle } = await open(t);
  const header = '#grid [role=columnheader] b';
  const text = "it's \\ 5%";
  await run(`SELECT IF(n > 10001, E'it''s \\\\ 5%', 'other') AS "a\`b", n AS "a\`b" FROM generate_series(1, 10004) AS g (n)`);
  await page.dblclick(`${header} >> nth=1`);
  await see('[aria-sort=descending]', 'a`b');
  await idle();
  assert.deepEqual(await texts(firstRow), [text, '10004']);
  assert.deepEqual(await texts(header), ['a`b', 'a`b']);

  await press('Alt+4');
  await page.keyboard.type("'S \\ 5%\n");
  await see('#count', '3 rows · filtered');
  await idle();
  await page.click('#grid .to-profile >> nth=1');
  await see('#profile', /rows3\D/);
  await page.click('#show-chart');
  assert.equal(await page.locator('#chart-area rect').count(), 3);
  await page.click('#show-download');
  const [download] = await Promise.all([page.waitForEvent('download'), page.click('#download [value=csv]')]);
  assert.equal(readFileSync(await download.path(), 'utf8'), `a\`b,a\`b\n${text},10004\n${text},10003\n${text},10002\n`);
  await idle();

  await page.click('#show-grid');
  await page.fill('#filter-text', '');
  await see('#count', 'there are more');
  await idle();
  assert.ok(await page.isHidden('#profile'), 'it was of other rows');
  await page.selectOption('#filter-column', 'a`b (column 2)');
  await page.selectOption('#filter-operator', '<');
  await page.fill('#filter-text', 'ten');
  await press('Enter');
  await see('#messages .error', 'not a number');
  await page.fill('#filter-text', '10');
  await press('Enter');
  await see('#count', '9 rows');
  await idle();
  assert.deepEqual(await texts(firstRow), ['other', '9']);
  await press('Alt+3', 'Space');
  await idle();
  assert.deepEqual(await texts(firstRow), ['other', '1'], 'the third sort gives the order of the query');
  await run('SELECT 1');
  assert.equal(await page.inputValue('#filter-text'), '');
});

test('a sort runs no change again', async (t) => {
  const { page, see, run, texts } = await open(t, ['-e', 'CREATE TABLE t (n INT)']);
  await run('INSERT INTO t VALUES (1) RETURNING n');
  assert.ok(await page.isHidden('#filter'));
  await page.click('#grid [role=columnheader] b');
  await see('#messages', 'Only the result of a SELECT can be sorted');
  await run('INSERT INTO t VALUES (2); SELECT COUNT(*) FROM t');
  await page.click('#grid [role=columnheader] b');
  await see('[aria-sort=ascending]', 'COUNT');
  assert.deepEqual(await texts(firstRow), ['2']);
});

test('named queries and drafts survive a restart on another port', { timeout: 180_000 }, async (t) => {
  const { page, see, press, shell } = await open(t, ['sales.csv'], sales);
  await page.fill('#sql', 'DELETE FROM sales');
  await page.dblclick('[role=tab]');
  await page.keyboard.type('<b>tidy</b>\n');
  await press('Alt+t');
  await page.fill('#sql', 'SELECT 1');
  await see('#saved', /^Saved$/);
  await page.click('#add-query');
  await page.fill('#sql', 'a draft');
  await page.goto('about:blank'); // before the draft's own save is due
  const queries = join(shell.dir, '.eau2_queries');
  while (readdirSync(queries).filter((name) => /^[-\da-f]+\.json$/.test(name)).length < 3) await setImmediate(null, { signal: t.signal });
  await shell.kill();

  const next = await visit(t, await start(t, ['--web', 'sales.csv'], sales, { EAU2_QUERIES: queries }).word());
  await next.see('#count', '90 rows');
  assert.deepEqual(await next.texts('[role=tab]'), ['<b>tidy</b>', 'Query 1', 'Query 2']);
  assert.equal(await next.page.inputValue('#sql'), 'a draft');
  await next.page.click('#delete-query');
  await next.page.click('#confirm-delete');
  await next.see('#colours', 'SELECT 1');
  await next.page.reload();
  await next.see('[role=tab]', 'tidy');
  await next.page.press('[role=tab][aria-selected=true]', 'ArrowLeft');
  assert.equal(await next.page.inputValue('#sql'), 'DELETE FROM sales');
  assert.deepEqual(await next.texts('[role=tab]'), ['<b>tidy</b>', 'Query 1']);
});

test('two windows that change the same query keep both versions', async (t) => {
  const first = await open(t);
  /** @param {Pick<typeof first, 'page' | 'see'>} tab @param {string} sql */
  const write = async ({ page, see }, sql) => {
    await page.fill('#sql', sql);
    await see('#saved', /^Saved$/);
  };
  await write(first, 'SELECT 0');
  const second = await visit(t, await first.shell.word());
  assert.equal(await second.page.inputValue('#sql'), 'SELECT 0');
  await write(second, 'SELECT 2');
  await write(first, 'SELECT 1');
  await first.page.evaluate(() => dispatchEvent(new Event('focus')));
  await first.see('[role=tab]', 'Query 1 (2)');
  assert.equal(await first.page.inputValue('#sql'), 'SELECT 1');
  await first.page.click('[role=tab][aria-selected=false]');
  assert.equal(await first.page.inputValue('#sql'), 'SELECT 2');

  await first.page.click('#delete-query');
  await first.page.click('#confirm-delete');
  await first.see('#colours', 'SELECT 1');
  await second.page.evaluate(() => dispatchEvent(new Event('focus')));
  await second.see('[role=tab]', 'Query 1 (2)');
  assert.equal(await second.page.inputValue('#sql'), 'SELECT 2', 'a window keeps the query that it shows');
});

test('the chart is drawn when it is chosen, not a frame later', async (t) => {
  const { page, run } = await open(t);
  await run("VALUES ('a', 1), ('b', 2)");
  const bars = await page.evaluate(() => {
    document.getElementById('show-chart')?.click();
    return document.querySelectorAll('#chart-area rect').length;
  });
  assert.equal(bars, 2);
});

test('a chart of year, label and number keeps the label', async (t) => {
  const { page, run, texts } = await open(t);
  await run("VALUES (2020, 'Bonn', 1), (2020, 'Köln', 4), (2021, 'Bonn', 2), (2021, 'Köln', 3)");
  await page.click('#show-chart');
  assert.deepEqual(await texts('#chart-legend span'), ['Bonn', 'Köln']);
  assert.equal(await page.locator('#chart-area .line').count(), 2);
  assert.deepEqual((await texts('#chart-area text')).filter((text) => text.startsWith('202')), ['2020', '2021']);
  await run("VALUES (2020, 'Bonn', 1), (2021, 'Köln', 4)");
  assert.deepEqual(await texts('#chart-area text.label'), ['2020 Bonn', '2021 Köln']);
});

test('the grid draws only what is visible, and says that there is more', async (t) => {
  const { page, see, run, press } = await open(t);
  await run(`SELECT ${Array.from({ length: 60 }, (_, c) => `n * 100 + ${c} AS c${c}`)} FROM generate_series(1, 10001) AS g (n)`);
  await see('#count', 'The first 10,000 rows; there are more · 60 columns');
  await press('Alt+3', 'Control+End');
  await see('#active-cell', '1000059');
  const [cell, grid] = [await page.locator('#active-cell').boundingBox(), await page.locator('#grid').boundingBox()];
  assert.ok(cell && grid && cell.y + cell.height <= grid.y + grid.height + 1 && cell.x + cell.width <= grid.x + grid.width + 1, 'it is in view');
  assert.ok(await page.locator('#grid .cell').count() < 1000);
});

test('selected cells are copied for a spreadsheet, in which text stays text', async (t) => {
  const { page, run, press } = await open(t, [], {}, { permissions: ['clipboard-read', 'clipboard-write'] });
  const copied = () => press('Control+c').then(() => page.evaluate(() => navigator.clipboard.readText()));
  await run(`FROM (VALUES ('=1+1', -1), ('a"b', NULL), (' =c', 3)) AS v ("@a", n)`);
  await press('Alt+3', 'ArrowDown');
  assert.equal(await copied(), '=1+1');
  await press('Shift+ArrowDown', 'Shift+ArrowRight');
  assert.equal(await copied(), `'=1+1\t-1\n"a""b"\t`);
  await press('Control+a');
  assert.equal(await page.locator('#grid .selected').count(), 8);
  assert.match(await copied(), /^'@a\tn\n[^]*\n' =c\t3$/);
});

test('a profile closes when it is out of date', async (t) => {
  const { page, see, run } = await open(t, ['sales.csv'], sales);
  await page.click('#tables >> text=units');
  await see('#profile', 'Histogram');
  await run('SELECT price FROM sales');
  assert.ok(await page.isVisible('#profile'), 'a query changes no table');
  await run('DELETE FROM sales WHERE units > 50; SELECT units FROM sales');
  assert.ok(await page.isHidden('#profile'));
  await page.click('#grid .to-profile');
  await see('#profile', 'rows51');
  await run('SELECT 1');
  assert.ok(await page.isHidden('#profile'));
});

test('profiles and charts with the keyboard alone', async (t) => {
  const { page, see, run, texts, press } = await open(t, ['sales.csv'], sales);
  await see('#tables', 'units');
  await press('Alt+1', 'End', 'Enter');
  await see('#profile', 'NULLs9 (10.0%)');
  await see('#profile', 'Histogram');
  await press('Tab', 'Tab', 'ArrowRight');
  await see('#profile .caption', /^0 to below 1\s2 rows/);
  await press('Escape', 'Alt+3', 'ArrowRight', 'Enter');
  await see('#profile .values', 'east3033.3%');
  await press('Escape');
  assert.ok(await page.isHidden('#profile'));

  await run('SELECT region, SUM(units) AS units FROM sales GROUP BY 1 ORDER BY 2');
  await press('Tab', 'Tab', 'Tab', 'Tab', 'Tab', 'Enter');
  await see('#chart-area', 'north');
  assert.deepEqual(await texts('#chart-area text.label'), ['north', 'south', 'east']);
  const widths = await page.locator('#chart-area rect').evaluateAll((bars) => bars.map((bar) => Number(bar.getAttribute('width'))));
  assert.ok(Math.abs(widths[0] / widths[2] - 1305 / 1365) < 1e-6, `the bars are ${widths} wide`);
  await run('SELECT day, region, units FROM sales');
  assert.deepEqual(await texts('#chart-legend span'), ['north', 'south', 'east']);
  assert.equal(await page.locator('#chart-area .line').count(), 3);
  await press('Alt+3', 'End');
  await see('.tip', '2024-01-30region eastunits 89');
  await run('SELECT price, units FROM sales');
  assert.equal(await page.inputValue('select[aria-label=Type]'), 'scatter');
  await see('#chart-note', '9 values left out');
  await page.selectOption('select[aria-label=Type]', 'line');
  await run('SELECT price, units FROM sales WHERE units > 3');
  assert.equal(await page.locator('#chart-area .line').count(), 1, 'the choice holds for the same columns');
  await run("SELECT day, 'k' || units % 20, price FROM sales");
  await see('#chart-note', '8 of 20 series left out');
  await run('SELECT region FROM sales');
  await see('#chart-area', 'Nothing to draw');
});

test('charts of awkward numbers have finite coordinates', async (t) => {
  const { page, run } = await open(t);
  for (const rows of ['(1, 0)', '(1, 5), (1, 5)', '(-1e308, 1e308), (9e299, -9e299), (-9e299, 9e299)', '(0, 1e-320), (1e-320, 0)', '(1, NULL + 1)', "(DATE '0001-01-01', -1), (DATE '9999-12-31', 1)"]) {
    await run(`VALUES ${rows}`);
    await page.click('#show-chart');
    for (const kind of ['bar', 'line', 'scatter']) {
      await page.selectOption('select[aria-label=Type]', kind);
      assert.doesNotMatch(await page.innerHTML('#chart-area'), /NaN|Infinity/, `${kind} of ${rows}`);
    }
  }
});

test('a query shows its progress, and Esc cancels it', async (t) => {
  const { page, see, run, begin, texts, press } = await open(t, ['-e', makeBig]);
  await begin(endless);
  await see('#status', 'rows');
  assert.ok(await page.isVisible('#progress'));
  await press('Escape');
  await see('#status', 'Cancelled');
  do await run('SHOW QUERIES'); while ((await texts('#grid .cell')).includes(endless));
  await run('BEGIN; DELETE FROM big');
  await see('#transaction', 'transaction open');
  await see('#tables', '0 rows');
});

test('a dropped file becomes a table, and all its rows can be downloaded', async (t) => {
  const { page, see, idle } = await open(t);
  for (const table of ['my_rows', 'my_rows_2']) {
    const dataTransfer = await page.evaluateHandle(() => {
      const data = new DataTransfer();
      data.items.add(new File([`n,text\n${Array.from({ length: 12_000 }, (_, i) => `${i},=A1\n`).join('')}`], "my'rows.csv"));
      return data;
    });
    await page.dispatchEvent('body', 'drop', { dataTransfer });
    await see('#messages', `${table}: 12,000 rows loaded`);
    await idle();
  }
  await see('#tables', 'my_rows_2');
  await page.click('#show-download');
  const [download] = await Promise.all([page.waitForEvent('download'), page.click('#download [value=csv]')]);
  const lines = readFileSync(await download.path(), 'utf8').split('\n');
  assert.deepEqual([download.suggestedFilename(), lines.length, lines.at(-2)], ['result.csv', 12_002, "11999,'=A1"]);
  await see('#messages', '12,000 rows downloaded');
});

test('a broken file does not stop the others, and a workbook comes back as it was downloaded', async (t) => {
  const { page, see, idle, texts } = await open(t, ['sales.csv'], sales);
  await page.click('#show-download');
  const [download] = await Promise.all([page.waitForEvent('download'), page.click('#download [value=xlsx]')]);
  const buffer = readFileSync(await download.path());
  await idle();
  await page.setInputFiles('#file', [{ name: 'broken.xlsx', mimeType: '', buffer: buffer.subarray(0, 900) }, { name: 'back.xlsx', mimeType: '', buffer }]);
  await see('#messages', 'back: 90 rows loaded');
  await see('#messages .error', 'broken.xlsx');
  await idle();
  assert.deepEqual(await texts(firstRow), ['2024-01-01', 'north', '0', 'NULL']);
  await page.click('#show-history');
  await see('#history-list', 'INTO back');
});

test('with --read-only, a dropped file is shown but not loaded', async (t) => {
  const dir = join(mkdtempSync(join(tmpdir(), 'eau2-tables-')), 'tables');
  t.after(() => rmSync(dirname(dir), { recursive: true }));
  execFileSync(process.env.EAU2SH ?? '', ['--dir', dir, '-e', 'CREATE TABLE t (n INT)'], { stdio: 'ignore' });
  const { page, see } = await open(t, ['--dir', dir, '--read-only']);
  await page.setInputFiles('#file', { name: 'a.csv', mimeType: '', buffer: Buffer.from(sales['sales.csv']) });
  await see('#count', '90 rows');
});

test('a narrow, dark window', async (t) => {
  const { page, see } = await open(t, ['sales.csv'], sales, { viewport: { width: 700, height: 600 }, colorScheme: 'dark' });
  const brightness = () => page.evaluate(() => Number(/\d+/.exec(getComputedStyle(document.body).backgroundColor)));
  assert.ok(await brightness() < 50);
  await page.click('#theme');
  assert.ok(await brightness() > 200);
  assert.ok(await page.isHidden('#sidebar'));
  await page.click('#drawer');
  await page.click('#tables >> text=units');
  await see('#profile', 'Histogram');
  assert.equal(await page.evaluate(() => document.body.scrollWidth), 700);
});

test('the page says when eau2sh has ended', async (t) => {
  const { page, see, begin, shell } = await open(t, ['-e', makeBig]);
  await begin(endless);
  await see('#status', 'rows');
  await shell.kill();
  await see('#messages .error', 'eau2sh does not answer');
  await page.fill('#sql', 'SELECT 1');
  await see('#saved', 'Not saved: eau2sh does not answer');
});

test('a cluster is shown live, and its queries can be killed', async (t) => {
  /** @param {string[]} args */
  const serve = (...args) => start(t, ['serve', '--listen', '127.0.0.1:0', '--bind', '127.0.0.1:0', ...args]);
  const alpha = serve('--name', 'alpha');
  const [address, seed] = [await alpha.word(), await alpha.word()];
  const beta = serve('--name', 'beta', '--join', seed);
  await beta.word();
  const { page, see, begin } = await open(t, ['--connect', address, '-e', makeBig]);
  await begin(endless);
  await page.click('#show-cluster');
  await see('#health', '2 of 2 nodes upall chunks replicatedleader: ');
  await see('#nodes tr', /upleader0/);
  await see('#nodes tr', /upvoter0/);
  await see('#queries', endless);
  await page.click('#queries button');
  await see('#queries', 'Nothing is running');
  await beta.kill();
  await see('#nodes tr', /^betadown/);
  await see('#health', '1 of 2 nodes up');
  await see('#health', 'there is no majority');
  await page.click('#show-sql');
  await see('#messages .error', 'killed');
});
