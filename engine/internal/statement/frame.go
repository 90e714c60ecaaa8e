package statement

import (
	"context"
	"errors"
	"math"

	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// What SHOW QUERIES and the Watcher show for a DataFrame.
const frameText, frameKind = "a DataFrame", "DataFrame"

// Standard returns s in the standard dialect, whatever SET has chosen.
func (s *Session) Standard() *Session {
	own := *s
	own.standard = true
	return &own
}

// frameQuery is the Frame of a syntax.Query.
type frameQuery struct {
	last      *frame.Step
	stores    bool         // the rows go to a table or a file
	generated *frame.Query // the SQL of the last binding; may be nil
	// hasPlan reports whether generated need not be bound. It may be nil.
	hasPlan  func() bool
	describe describer // may be nil
}

// describer returns the columns of a part of a DataFrame. The caller must not change them.
type describer func(*frame.Query) (sqltype.Schema, error)

func (f *frameQuery) locate(err error) error {
	if f.generated == nil {
		return err
	}
	return f.generated.Locate(err)
}

// RunFrame runs the statement that around makes of the query of a DataFrame.
func (s *Session) RunFrame(
	ctx context.Context, last *frame.Step, around func(*syntax.Query) syntax.Statement,
) (*Result, error) {
	f := &frameQuery{last: last}
	st := around(&syntax.Query{Tokens: new(syntax.Tokens), Frame: f})
	f.stores = st.Properties().Access != syntax.ReadsTables
	return s.watched(ctx, frameKind, frameText, func(ctx context.Context) (*Result, error) {
		r, err := s.core.run(ctx, s, st, frameText, nil)
		if err != nil {
			return nil, f.locate(err)
		}
		r.MapErrors(f.locate)
		return r, nil
	})
}

// bindFrame writes the SQL of a DataFrame and binds it, both with the same tables. That is repeated
// for the whole of a file, which may have more columns than its sample.
func (pl *planner) bindFrame(ctx context.Context, q *syntax.Query) (_ *sql.Bound, err error) {
	f := q.Frame.(*frameQuery)
	if f.generated, err = pl.generate(ctx, f.last, pl.session.Settings().Dialect, f.describe); err != nil {
		return nil, err
	}
	if f.stores && len(f.generated.Steps.Names) == 0 {
		return nil, errFrameWithoutColumns
	}
	if f.hasPlan != nil && f.hasPlan() {
		return new(sql.Bound), nil
	}
	return pl.bindSteps(ctx, f.generated, q.UniqueNames)
}

var errFrameWithoutColumns = errors.New("a DataFrame without columns cannot become a table or a file")

// FrameArgument is a DataFrame as an argument of a statement, in whose session it then runs.
type FrameArgument struct {
	Last     *frame.Step
	Standard bool     // see Session.Standard
	Session  *Session // the frame's own session; nil if that is not in this process

	IsStored  bool  // the rows go to a table, so they need columns with distinct names
	IsOrdered *bool // gets that of the frame.Query; may be nil
}

// BindFrame implements sql.Runner.
func (pl *planner) BindFrame(ctx context.Context, argument any) (*sql.Bound, error) {
	a, dialect := argument.(FrameArgument), pl.session.Settings().Dialect
	if a.Session == nil || a.Session.core != pl.core {
		return nil, errors.New("the DataFrame in the arguments is not one of this engine")
	} else if a.Standard {
		dialect = syntax.Standard
	}
	generated, err := pl.generate(ctx, a.Last, dialect, nil)
	if err != nil {
		return nil, err
	}
	if a.IsStored && len(generated.Steps.Names) == 0 {
		return nil, errFrameWithoutColumns
	}
	generated.Steps.IsArgument = true
	if a.IsOrdered != nil {
		*a.IsOrdered = generated.IsOrdered
	}
	b, err := pl.bindSteps(ctx, generated, a.IsStored)
	return b, generated.Locate(err)
}

// generate writes the SQL of a DataFrame. If describe is nil, it binds the sources.
func (pl *planner) generate(
	ctx context.Context, last *frame.Step, d syntax.Dialect, describe describer,
) (*frame.Query, error) {
	if describe == nil {
		describe = func(source *frame.Query) (sqltype.Schema, error) {
			b, err := pl.bindSteps(ctx, source, false)
			if err != nil {
				return sqltype.Schema{}, err
			}
			return plan.SchemaOf(b.Plan), nil
		}
	}
	columns := func(source *frame.Query) ([]string, error) {
		schema, err := describe(source)
		names := make([]string, len(schema.Columns))
		for i, c := range schema.Columns {
			names[i] = c.Name
		}
		return names, err
	}
	macro := func(name string) (string, error) { return pl.macroText(ctx, name), nil }
	q, err := frame.Generate(last, frame.Target{
		Dialect: d, Local: true, Arg: Arg, Columns: columns, Types: describe, Macro: macro,
	})
	if err == nil {
		Warn(ctx, q.Warnings...)
	}
	return q, err
}

// macroText returns the statement of a macro, or "". It leaves errors to the binder.
func (pl *planner) macroText(ctx context.Context, name string) string {
	t, err := pl.Table(ctx, sql.TableRef{Name: syntax.MacroName(name)})
	if err != nil {
		return ""
	}
	m, err := sql.ParseMacro(t.Traits().View)
	if err != nil {
		return ""
	}
	return m.Query.Text()
}

func (pl *planner) bindSteps(ctx context.Context, generated *frame.Query, uniqueNames bool) (*sql.Bound, error) {
	pl.core.FrameBindings.Add(1)
	st, release, err := parseWithin(ctx, pl.memory, func(check func(int64) error) (syntax.Statement, error) {
		return sql.StepParser(generated.Dialect).ParseWithin(generated.Text+generated.Comment, generated.Args, check)
	})
	defer release()
	if err != nil {
		return nil, err
	}
	q, ok := st.(*syntax.Select)
	if !ok || q.Locks() {
		return nil, sqlstate.Errorf(sqlstate.FeatureNotSupported, "a DataFrame cannot have %s", st.Properties().Kind)
	}
	q.Query.UniqueNames, q.Query.ExtraColumns = uniqueNames, math.MaxInt16
	return sql.BindSteps(ctx, q.Query, pl, generated.Steps)
}

// Materialize implements sql.Runner.
func (pl *planner) Materialize(ctx context.Context, n plan.Node) (plan.Node, error) {
	if pl.tables.files.Provisional() {
		return nil, errProvisional
	}
	pl.tables.files.NoteReads(n)
	return pl.materializeResult(ctx, n)
}

// Fold is a statement that leaves the optimized plan of a query to Go code.
type Fold struct {
	Query *syntax.Query
	Run   func(ctx context.Context, c *Core, n plan.Node, kinds sqltype.Kinds) error
}

// Properties implements syntax.Statement.
func (*Fold) Properties() syntax.Properties { return new(syntax.Select).Properties() }

func (s *statement) runFold(st *Fold) (*Result, error) {
	bound, err := s.boundPlan(st.Query)
	if err != nil {
		return nil, err
	}
	n, err := s.optimized(bound)
	if err != nil {
		return nil, err
	}
	return orError(new(Result), st.Run(s.ctx, s.core, n, plan.SchemaOf(bound).Base().Kinds))
}

// Columns is a statement whose result has the columns of a query, which does not run.
type Columns struct{ Query *syntax.Query }

// Properties implements syntax.Statement.
func (*Columns) Properties() syntax.Properties { return new(syntax.Select).Properties() }

func (s *statement) columnsOf(st *Columns) (*Result, error) {
	s.planner.mode = planning
	var b *sql.Bound
	_, err := s.planner.tables.files.Describe(func() (err error) {
		b, err = s.planner.bind(s.ctx, st.Query, nil)
		return err
	})
	if err != nil {
		return nil, err
	}
	return &Result{Schema: plan.SchemaOf(b.Plan)}, nil
}
