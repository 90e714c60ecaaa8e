package pgwire

import (
	"context"
	"math"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// script is a simple query.
type script struct {
	text  string
	parts []syntax.Part
	ahead []parsed // the first parts, as many as their share of the memory allows
	held  int64    // bytes for ahead
}

// parsed is a statement that was parsed before its turn. st is nil if it has to be parsed again.
type parsed struct {
	st      syntax.Statement
	dialect syntax.Dialect
}

// parsedBytes is about what a parsed statement takes for each byte of its text.
const parsedBytes = 32

// query runs the statements of a simple query.
func (c *conn) query(text string) error {
	c.deallocate("")
	c.closePortal("")
	parts, release, err := c.split(text)
	if err != nil {
		return err
	}
	defer release()
	if len(parts) == 0 {
		c.send(&pgproto3.EmptyQueryResponse{})
	}
	s := &script{text: text, parts: parts}
	defer func() { c.Memory.Shrink(s.held) }()
	for i := range parts {
		if err := c.runPart(s, i); err != nil {
			return err
		}
		if err := c.flushIfFull(); err != nil {
			return err
		}
	}
	return nil
}

// runPart runs statement i of a script. Before the first, it checks the syntax of all.
func (c *conn) runPart(s *script, i int) error {
	p := &portal{prepared: &prepared{place: place{s.text, s.parts[i]}}, simple: true}
	defer p.close()
	c.at = p.place
	return c.admit(len(p.Text), func(ctx context.Context) error {
		if i == 0 && len(s.parts) > 1 {
			if err := c.parseAhead(ctx, s); err != nil {
				return err
			}
		}
		if i < len(s.ahead) {
			p.ahead = s.ahead[i]
		}
		return c.advance(ctx, p, math.MaxInt64, func() bool { return i == len(s.parts)-1 })
	})
}

// split returns the statements of a script. They take memory until release is called.
func (c *conn) split(script string) (parts []syntax.Part, release func(), err error) {
	n := 64 * int64(strings.Count(script, ";"))
	if err := c.Memory.Grow(n, "the statements of a query"); err != nil {
		return nil, nil, err
	}
	return c.Settings().Dialect.Split(script), func() { c.Memory.Shrink(n) }, nil
}

// parseAhead returns the first syntax error of a script, which then runs no statement at all. Other
// errors wait for the turn of their statements, as in PostgreSQL.
func (c *conn) parseAhead(ctx context.Context, s *script) error {
	// RESET and ROLLBACK can bring an earlier dialect back. The last is the latest.
	dialects := []syntax.Dialect{syntax.Postgres, c.Settings().Dialect}
	for i, part := range s.parts {
		dialect := dialects[len(dialects)-1]
		st, at, err := c.parseAt(ctx, dialect, place{s.text, part})
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		allows := func(d syntax.Dialect) bool {
			_, _, err := c.parseAt(ctx, d, place{s.text, part})
			return !isSyntaxError(err)
		}
		if isSyntaxError(err) && !slices.ContainsFunc(dialects, allows) {
			c.at = at
			_, ended := c.server.Server.Core.Watch(ctx, "", part.Text)
			ended(0, err)
			return c.LogFailure(part.Text, err)
		}
		if set, ok := st.(*syntax.Set); ok && set.Kind == "SET" {
			dialects = slices.DeleteFunc(dialects, func(d syntax.Dialect) bool { return d == set.Dialect })
			dialects = append(dialects, set.Dialect)
		}
		bytes := entryBytes + parsedBytes*int64(len(part.Text))
		if len(s.ahead) == i && s.held+bytes <= c.Memory.Limit()/8 && c.Memory.Grow(bytes, "a query") == nil {
			s.held += bytes
			s.ahead = append(s.ahead, parsed{st, dialect})
		}
	}
	return nil
}

// parseAt parses a statement, and also the query that a DECLARE or a COPY keeps as text. It returns
// nil for a COPY. An error refers to the returned place.
func (c *conn) parseAt(ctx context.Context, d syntax.Dialect, at place) (syntax.Statement, place, error) {
	buffer := reservation{budget: c.Memory}
	defer buffer.release()
	stream, err := d.ParseCopy(at.Text, buffer.growTo)
	if stream != nil && strings.HasPrefix(stream.Query, " ") { // the query is a part of the script
		_, at, err = c.parseAt(ctx, d, place{at.script, syntax.Part{Text: stream.Query, Offset: at.Offset}})
	}
	if stream != nil || err != nil {
		return nil, at, err
	}
	st, release, err := c.ParseIn(ctx, d, at.Text, nil)
	release()
	if cursor, ok := st.(*syntax.Cursor); ok && cursor.Op == syntax.Declare {
		_, at, err = c.parseAt(ctx, d, at.tail(cursor.Query))
	}
	if err != nil {
		return nil, at, err
	}
	return st, at, nil
}

func isSyntaxError(err error) bool { return err != nil && server.SQLState(err) == sqlstate.SyntaxError }
