// Package times reads and writes dates and times in the formats that occur in files.
//
// A time is a string for users, and no string is ever rewritten. [Parse] finds its instant, in any
// spelling. [AppendKey] gives every string a sort key: a time sorts as its ISO form in UTC, and a
// non-time string sorts as itself.
//
// A time of day is a number of microseconds ([ParseTimeOfDay]), and an [Interval] has months, days
// and microseconds.
//
// Chunks store ISO times as numbers. A [Collector] splits each string into a number and a [Form],
// from which the same string can be written again. [Notes] summarize a chunk, so that the planner
// needs no rows. It joins the Notes of a column into a [Scale]: one numbering of all its values,
// in the order of their keys. A [Profile] has what decides the type of a column of a text file.
package times
