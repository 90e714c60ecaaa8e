package statement

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// Parse parses a statement with the values of its parameters. Long ones take memory from the budget
// m, which may be nil, until release is called. The end of ctx ends the reading.
func Parse(ctx context.Context, m *exec.Memory, d syntax.Dialect, text string, args []syntax.Arg) (st syntax.Statement, release func(), err error) {
	return parseWithin(ctx, m, func(check func(int64) error) (syntax.Statement, error) {
		return sql.ParserOf(d).ParseWithin(text, args, check)
	})
}

func parseWithin(ctx context.Context, m *exec.Memory,
	parse func(check func(int64) error) (syntax.Statement, error)) (st syntax.Statement, release func(), err error) {
	held := int64(0)
	release = func() { m.Shrink(held) }
	st, err = parse(func(bytes int64) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := m.Grow(bytes-held, "the statement"); err != nil {
			return err
		}
		held = bytes
		return nil
	})
	return st, release, err
}

// Parse parses a statement for Run, in the dialect of s and within its memory budget, unless the
// plan cache has it. See the function Parse.
func (s *Session) Parse(ctx context.Context, text string, args []syntax.Arg) (st syntax.Statement, release func(), err error) {
	st, release, err = s.ParseIn(ctx, s.Settings().Dialect, text, args)
	if err == nil && s.core != nil {
		st, err = s.Resolve(st)
	}
	if err != nil && s.core != nil {
		s.Tx.Fail()
		_, ended := s.core.Watch(ctx, "", text)
		ended(0, err)
	}
	return st, release, err
}

// ParseIn is Parse in a given dialect, for a statement whose turn has not come. So an error does
// not abort the transaction, and the Watcher does not hear of it. Call Resolve at its turn.
func (s *Session) ParseIn(ctx context.Context, d syntax.Dialect, text string, args []syntax.Arg) (st syntax.Statement, release func(), err error) {
	c := s.core
	if c == nil {
		return Parse(ctx, nil, d, text, args)
	}
	key := statementKey{dialect: d, text: text}
	if k := c.plans.find(key); k == nil || !k.Suits(args) {
		if st, release, err = Parse(ctx, exec.MemoryOf(ctx, s.Memory), d, text, args); err == nil {
			c.plans.add(key, st, len(args) > 0)
		}
	} else {
		st, release = k.Select(), func() {}
		if k.Select() == nil {
			st, err = k.With(args)
		}
	}
	return st, release, err
}
