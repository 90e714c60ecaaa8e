package statement

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/names"
)

// call is the statement of a Go method such as Engine.Load. It names its table exactly, whatever
// the search path, and joins no transaction. Timeouts and read-only modes are for SQL, and do not
// apply to it.
type call struct {
	kind      string // see engine.StatementInfo
	table     string
	retryable bool // see syntax.Properties
	run       func(*statement) (*Result, error)
}

// Properties implements syntax.Statement.
func (c *call) Properties() syntax.Properties {
	return syntax.Properties{Kind: c.kind, Retryable: c.retryable}
}

// runCall is Run for a call. The Watcher gets the name of the table as its text.
func (s *Session) runCall(ctx context.Context, c *call) (*Result, error) {
	own := *s
	own.Tx, own.inCall = nil, true
	return s.watched(Trusted(ctx), c.kind, c.table, func(ctx context.Context) (*Result, error) {
		return s.core.run(ctx, &own, c, c.kind+" "+names.Show(c.table), nil)
	})
}

// programSession returns the session for the calls of the program that has opened c, which need no
// privileges. c may be nil.
func (c *Core) programSession() *Session {
	own := *c.Session()
	own.isProgram = true
	return &own
}

// Load runs a LOAD into a new table for Engine.Load. Result.Warnings leaves out what
// Result.Loaded says.
func (c *Core) Load(ctx context.Context, st *syntax.Load) (*Result, error) {
	run := func(s *statement) (*Result, error) {
		in, err := c.loader.Locator.Files(s.ctx, nil, st.Path.Name)
		if err != nil {
			return nil, err
		}
		s.consumes = true
		report, warnings, err := s.runLoader(st, st.Table.Name, in, nil)
		if err != nil {
			return nil, err
		}
		s.warnOfFewReplicas(st.Table.Name)
		ofLoaded := s.loadWarnings(st, st.Table.Name, in.Name, report)
		return &Result{Affected: report.Rows, Loaded: report, Warnings: warnings, ofLoaded: ofLoaded}, nil
	}
	return c.programSession().runCall(ctx, &call{kind: "Load", table: st.Table.Name, run: run})
}

// LoadLines is Engine.LoadLines.
func (c *Core) LoadLines(ctx context.Context, table string, paths []string) error {
	run := func(s *statement) (*Result, error) {
		s.consumes = true
		rows, err := c.loader.Lines(s.ctx, s.newTable(table, nil), paths)
		if err != nil {
			return nil, fmt.Errorf("load lines into %s: %w", table, err)
		}
		return &Result{Affected: rows}, nil
	}
	return c.runForError(ctx, &call{kind: "Load", table: table, run: run})
}

// Drop is Engine.Drop.
func (c *Core) Drop(ctx context.Context, table string) error {
	st := &syntax.Drop{Names: []syntax.Ref{{Name: table, Pos: -1}}, Cascade: true, Exact: true}
	run := func(s *statement) (*Result, error) { return s.dispatch(st) }
	return c.runForError(ctx, &call{kind: "Drop", table: table, retryable: true, run: run})
}

// runForError runs the call of a method that returns only an error.
func (c *Core) runForError(ctx context.Context, st *call) error {
	_, err := c.programSession().runCall(ctx, st)
	return err
}
