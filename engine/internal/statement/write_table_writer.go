package statement

import (
	"context"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// WriterTable is the table of an engine.TableWriter.
type WriterTable struct {
	Name string
	Home string         // see Engine.CreateAt
	New  []column.Field // the columns of a new table; nil for an append
}

// Write runs the statement of an engine.TableWriter, whose rows fill adds. It takes no lock before
// its commit, because the program may run other statements meanwhile.
func (s *Session) Write(
	ctx context.Context, t WriterTable, fill func(context.Context, *load.Writer) error,
) (*Result, error) {
	c := &call{kind: "Append", table: t.Name, run: func(s *statement) (*Result, error) { return t.write(s, fill) }}
	if t.New != nil {
		c.kind = "Create"
	}
	return s.runCall(ctx, c)
}

func (t WriterTable) write(s *statement, fill func(context.Context, *load.Writer) error) (*Result, error) {
	if err := t.authorize(s); err != nil {
		return nil, err
	}
	w, err := s.core.loader.Open(s.ctx, t.target(s))
	if err != nil {
		return nil, err
	}
	defer w.Abort()
	s.consumes = true
	if err := fill(s.ctx, w); err != nil {
		return nil, err
	}
	if err := t.authorize(s); err != nil { // fill may have taken long
		return nil, err
	}
	rows := w.Len()
	if err := w.Commit(s.ctx); err != nil {
		return nil, err
	}
	if t.New != nil {
		s.warnOfFewReplicas(t.Name)
	} else if s.session.isProgram { // a client's writer does not send its zone
		s.warnOfEarlyExpiry(t.Name, w.Schema())
	}
	return &Result{Affected: rows, Warnings: w.Warnings()}, nil
}

func (t WriterTable) authorize(s *statement) error {
	if t.New == nil {
		return s.allow(access.Insert, t.Name)
	}
	return s.session.AllowCreate(s.ctx, names.Table, t.Name)
}

func (t WriterTable) target(s *statement) load.Target {
	if t.New == nil {
		return load.Target{Name: t.Name, Mode: load.Append}
	}
	target := s.newTable(t.Name, nil)
	target.Home, target.Columns = t.Home, t.New
	return target
}

// LocalSink is a load.Sink for a Session.Write of this process. That statement waits in another
// goroutine, and lends its Writer until Commit or Abort.
type LocalSink struct {
	*load.Writer
	// Context is that of the statement. The caller must call Abort when it ends.
	Context context.Context

	settings Settings
	cancel   context.CancelCauseFunc
	filled   chan error // takes nil to commit, or else the error of the statement
	running  sync.WaitGroup

	ended    chan struct{}
	warnings []string // set before ended is closed
	err      error    // likewise
}

// OpenSink starts the statement of an engine.TableWriter, and returns when that can take rows.
func (c *Core) OpenSink(ctx context.Context, t WriterTable) (*LocalSink, error) {
	session, opened := c.programSession(), make(chan struct{})
	s := &LocalSink{settings: session.Settings(), filled: make(chan error), ended: make(chan struct{})}
	ctx, s.cancel = context.WithCancelCause(ctx)
	lend := func(ctx context.Context, w *load.Writer) error {
		s.Context, s.Writer = ctx, w
		close(opened)
		return <-s.filled
	}
	task.Go(&s.running, func() error {
		r, err := session.Write(ctx, t, lend)
		if err == nil {
			s.warnings = r.Warnings
		}
		return err
	}, func(err error) {
		s.err = err
		close(s.ended)
	})
	select {
	case <-opened:
		return s, nil
	case <-s.ended:
		s.finish(nil)
		return nil, s.err
	}
}

// finish lets the statement go on with the outcome of its rows, and waits for its end.
func (s *LocalSink) finish(outcome error) {
	select {
	case s.filled <- outcome:
	case <-s.ended:
	}
	s.running.Wait()
	s.cancel(nil)
}

// Zone implements load.Sink.
func (s *LocalSink) Zone() conform.Zone { return s.settings.ZoneOfTexts() }

// Dialect implements load.Sink.
func (s *LocalSink) Dialect() string { return s.settings.DialectOfTexts() }

// Commit implements load.Sink.
func (s *LocalSink) Commit(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() { s.cancel(context.Cause(ctx)) })()
	s.finish(context.Cause(ctx))
	return s.err
}

// Warnings implements load.Sink.
func (s *LocalSink) Warnings() []string { return s.warnings }

// Abort implements load.Sink.
func (s *LocalSink) Abort(why error) error {
	defer s.finish(why)
	return s.Writer.Abort()
}
