// Package objstore reads and writes remote files, which have a URL, such as https://… or s3://….
//
// It knows no protocol. A package such as engine/web registers a [Store] for each scheme, so only
// programs that import it link its libraries.
//
// An [Address] may have secrets, and cannot print them. A statement calls [Find] once for it, and
// gets a path without secrets. Until its context ends, [Found] returns the files of this path
// without asking a server, so code that knows only paths treats them as local ones. Reads end when
// all statements that have found a file have ended. [Redact] hides the secrets in any string.
//
// An [Upload] writes files, and makes them visible when all are complete.
package objstore
