// The messages of the server. The page never loads this file; it is for readers and the type checker.

/**
 * @typedef {object} Column
 * @property {string} name
 * @property {string} type
 * @property {'number' | 'time' | 'bool' | 'text'} role
 */

/**
 * NULL, a text, or the text of a time or amount with its position on an axis.
 * @typedef {null | string | [string, number]} Cell
 */

/**
 * Its numbers are indexes of columns, or -1.
 * @typedef {{kind: string, x: number, by: number, y: number[]}} Chart
 */

/**
 * @typedef {object} Outcome the last event of a statement
 * @property {string} sql
 * @property {boolean} more it has more rows than were sent
 * @property {number} cut values that were shortened
 * @property {boolean} query it changes nothing, so a download may run it again
 * @property {boolean} subquery it can be profiled, sorted and filtered
 * @property {string} message
 * @property {string[]} warnings
 * @property {number} seconds
 * @property {Chart} chart
 */

/** @typedef {{column: number, descending: boolean}} Sort */
/** @typedef {{column: number, operator: string, text: string}} Filter column -1 is any column */
/** @typedef {{revision: string, name: string, sql: string, created: number, changed: number}} SavedQuery */
/** @typedef {{name: string, label: string, sql: string, view: boolean, rows: number, columns: string[], problem: string}} Table */
/** @typedef {{text: string, after: string}} Candidate */
/** @typedef {{rows: number, nulls: number, distinct: number, values: [string, string][]}} Statistics */
/** @typedef {{from: string, to: string, count: number}} Bar */
/** @typedef {{kind: 'histogram' | 'all' | 'frequent' | 'sampled', bars: Bar[]}} Distribution */
/** @typedef {Record<string, string | undefined>} Line a row of SHOW; NULLs are missing, as are the `role` and `lag` of older nodes */

/**
 * The answers to calls, by their names.
 * @typedef {object} Answers
 * @property {{token: string}} login
 * @property {{title: string, cluster: boolean, keywords: string[], warnings: string[]}} session
 * @property {{tables: Table[], transaction: boolean, dialect: string}} tables
 * @property {{columns: Column[], rows?: number}} columns
 * @property {{typed: number, candidates: Candidate[]}} complete
 * @property {string[]} history
 * @property {{nodes: Line[], replicas: Line[], queries: Line[], warnings: string[]}} cluster
 * @property {object} kill
 * @property {{queries: SavedQuery[], warnings: string[]}} queries
 * @property {{redacted: boolean}} save
 */

/**
 * An event of a stream has one of these members.
 * @typedef {object} Event
 * @property {{text: string, done: number}} [progress] done is from 0 to 1, or -1
 * @property {{from: number, to: number}} [statement] where the statement at the cursor is in the script
 * @property {Column[]} [columns]
 * @property {Cell[][]} [rows]
 * @property {Outcome} [outcome]
 * @property {Statistics} [statistics]
 * @property {Distribution} [distribution]
 * @property {string[]} [warnings]
 * @property {string} [ticket]
 * @property {{name: string, rows: number, warnings: string[]}} [saved]
 * @property {{message: string, hint?: string, at?: number}} [error]
 * @property {true} [end]
 */

export {};
