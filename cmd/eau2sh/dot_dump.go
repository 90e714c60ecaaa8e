package main

import (
	"cmp"
	"context"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sqltext"
)

// dotDump writes a script that makes the objects again, with the rows of one snapshot.
func (sh *shell) dotDump(ctx context.Context, args string) (err error) {
	patterns, err := words(args)
	if err != nil {
		return err
	}
	text, before := "SHOW CREATE ALL OBJECTS", " LIKE "
	for _, pattern := range patterns {
		text, before = text+before+quoteString(strings.ReplaceAll(pattern, "*", "%")), ", "
	}
	if !sh.inTransaction() {
		if err := sh.readRows(ctx, "BEGIN READ ONLY", result.Err); err != nil {
			return err
		}
		defer func() { err = cmp.Or(err, sh.readRows(context.WithoutCancel(ctx), "ROLLBACK", result.Err)) }()
	}
	var script []dumpStep
	err = sh.readRows(ctx, text, func(rows result) error {
		for rows.Next() {
			step := dumpStep{statement: strings.Clone(rows.Value(0).Str), query: strings.Clone(rows.Value(1).Str)}
			if len(rows.Columns()) > 2 && rows.Value(2).Valid { // a node of release 0.11 has no such column
				step.asStored = true
				step.asWritten = strings.Fields(strings.Clone(rows.Value(2).Str))
			}
			script = append(script, step)
		}
		return rows.Err()
	})
	if err != nil {
		return err
	}
	out, finish, err := sh.nextOutput(ctx)
	if err != nil {
		return err
	}
	p := sh.newPage(ctx, out)
	return finish(p.leave(out, sh.writeDump(p, script)))
}

// dumpStep is a statement, or the beginning of an INSERT for the rows of a query.
type dumpStep struct {
	statement, query string
	asStored         bool     // the query needs the default dialect
	asWritten        []string // see tuples
}

func (sh *shell) writeDump(p *page, script []dumpStep) error {
	for _, step := range script {
		if step.query == "" {
			p.text = append(p.text, step.statement+";\n"...)
			continue
		}
		if err := sh.dumpRows(p, step); err != nil {
			return err
		}
	}
	return p.flush()
}

// dumpRows writes the INSERTs of a step.
func (sh *shell) dumpRows(p *page, step dumpStep) (err error) {
	if own := sh.dialect(); step.asStored && own != defaultDialect { // others show dates in ISO form
		if err := sh.readRows(p.ctx, "SET dialect = "+quoteString(defaultDialect), result.Err); err != nil {
			return err
		}
		defer func() {
			err = cmp.Or(err, sh.readRows(context.WithoutCancel(p.ctx), "SET dialect = "+quoteString(own), result.Err))
		}()
	}
	return sh.readRows(p.ctx, step.query, func(rows result) error {
		_, err := p.render(&bulkInsert{head: step.statement, tuples: tuples{asWritten: step.asWritten}}, rows, 0)
		return err
	})
}

// readRows runs a statement of the shell's own, passes its result to read, and shows its warnings.
func (sh *shell) readRows(ctx context.Context, text string, read func(result) error) error {
	ctx, cancel := sh.withTimeout(ctx)
	defer cancel()
	rows, err := sh.session.Query(ctx, text)
	if err != nil {
		return causeOf(ctx, err)
	}
	defer rows.Close()
	if err := read(rows); err != nil {
		return causeOf(ctx, err)
	}
	for _, warning := range rows.Warnings() {
		sh.note("warning: " + warning)
	}
	return nil
}

// bulkInsert writes many rows in each INSERT, since each is a commit when it is replayed.
type bulkInsert struct {
	head  string
	bytes int // the size of the current statement
	rows  int // those of all statements
	tuples
}

// bulkBytes is the size after which a bulkInsert begins another statement.
const bulkBytes = 128 << 10

func (s *bulkInsert) begin(b []byte, _ []engine.Column) []byte { return b }

func (s *bulkInsert) row(b []byte, r result) []byte {
	start, before := len(b), ","
	if s.bytes == 0 {
		before = s.head
	}
	b = s.appendTuple(append(append(b, before...), "\n  "...), r)
	s.bytes += len(b) - start
	s.rows++
	if s.bytes >= bulkBytes && (s.rows >= sqltext.FirstInsertRows || len(s.asWritten) == 0) {
		return s.end(b)
	}
	return b
}

func (s *bulkInsert) end(b []byte) []byte {
	if s.bytes == 0 {
		return b
	}
	s.bytes = 0
	return append(b, ";\n"...)
}
