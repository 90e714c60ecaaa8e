package statement

import (
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Description is what is known of a statement before it has the values of its parameters. It may be
// shared, so nobody may change it.
type Description struct {
	Params         []sqltype.Type
	sqltype.Schema          // no columns if the statement returns no rows
	Origins        []Origin // one for each column

	strict   bool
	declared []sqltype.Type
	tables   []tableVersion // the description holds for these versions
}

// Origin is the column of a table that a column of a result shows, or zero.
type Origin struct {
	Table  uint32 // the table's OID
	Column int16  // columns count from 1
}

// Arg returns v, which is NULL or a value of its type, as the value of parameter i. A run with such
// values has the described columns.
func (d *Description) Arg(i int, v column.Value) syntax.Arg { return sql.TypedArg(v, d.Params[i]) }

// Prepare parses a statement for Describe, without values. To run it, call Parse with them.
func (s *Session) Prepare(ctx context.Context, text string) (st syntax.Statement, release func(), err error) {
	key := statementKey{dialect: s.Settings().Dialect, text: text}
	if k := s.core.plans.find(key); k != nil {
		return k.Statement(), func() {}, nil
	}
	st, release, err = parseWithin(ctx, exec.MemoryOf(ctx, s.Memory), func(check func(int64) error) (syntax.Statement, error) {
		return sql.ParserOf(key.dialect).ParseAlone(text, check)
	})
	if err == nil {
		s.core.plans.add(key, st, strings.Contains(text, "$1"))
		st, err = s.Resolve(st)
	}
	return st, release, err
}

// Describe returns the types of the parameters and columns of a statement from Prepare. declared
// has the types that the client has given, and sqltype.Unknown for the others; it may be short.
// Describe takes no lock, and reads rows only for the columns of a PIVOT or a file.
func (s *Session) Describe(ctx context.Context, st syntax.Statement, text string, declared []sqltype.Type) (d *Description, err error) {
	if _, ok := st.(*syntax.Prepare); ok { // the parameters are those of EXECUTE
		return new(Description), nil
	}
	dialect := s.Settings().Dialect
	cached := s.core.plans.find(statementKey{dialect: dialect, text: text})
	err = s.preview(ctx, st, func(ctx context.Context, pl *planner) error {
		if cached != nil {
			if d = cached.description.Load(); d != nil && d.strict == pl.strict &&
				slices.Equal(d.declared, declared) && pl.versions(ctx, d.tables, pl.allowRead) != nil {
				return nil
			}
			pl.asked = nil
		}
		names, err := dialect.Params(text)
		if err != nil {
			return err
		}
		d = &Description{strict: pl.strict, declared: slices.Clone(declared)}
		d.Params = slices.Concat(declared, slices.Repeat([]sqltype.Type{sqltype.Unknown}, max(0, len(names)-len(declared))))
		b, err := pl.bindStatement(ctx, st, text, func(q *syntax.Query) (*sql.Bound, error) {
			return sql.BindTypes(ctx, q, pl, d.Params)
		})
		sql.TextForUnknown(d.Params)
		if err != nil || !d.setColumns(st, b) || cached == nil || b.Varies || pl.uncacheable {
			return err
		}
		for _, a := range pl.asked {
			d.tables = append(d.tables, a.version())
		}
		cached.description.Store(d)
		return nil
	})
	if err == nil && d.Origins == nil {
		d.Schema, err = s.fixedColumns(ctx, st, text, sql.NullArgs(d.Params))
		d.Origins = make([]Origin, len(d.Columns))
	}
	return d, err
}

// Fields returns a Result without rows, with the columns of a statement for values of any types.
func (s *Session) Fields(ctx context.Context, text string, args []syntax.Arg) (*Result, error) {
	st, release, err := s.Parse(ctx, text, args)
	defer release()
	var d Description
	switch {
	case err != nil || !st.Properties().ReturnsRows:
	case hasOwnColumns(st):
		err = s.preview(ctx, st, func(ctx context.Context, pl *planner) error {
			b, err := pl.bindStatement(ctx, st, text, func(q *syntax.Query) (*sql.Bound, error) {
				return sql.Bind(ctx, q, pl, args)
			})
			if err == nil {
				d.setColumns(st, b)
			}
			return err
		})
	default:
		d.Schema, err = s.fixedColumns(ctx, st, text, args)
	}
	now := s.Settings()
	return &Result{Schema: d.Schema, Typing: now.Typing, LocalTimes: now.Dialect.Rules().SessionZones}, err
}

// preview calls f with a planner for st. A transaction does not come to depend on its tables.
func (s *Session) preview(ctx context.Context, st syntax.Statement, f func(context.Context, *planner) error) error {
	ctx, end, err := s.core.Begin(s.withCaps(ctx))
	if err != nil {
		return err
	}
	ctx, end = s.limitTime(ctx, end)
	defer end()
	pl := s.newPlanner(ctx)
	defer pl.tables.release()
	pl.mode = describing
	tx := s.Tx
	if _, ok := st.(*syntax.Transaction); ok { // the statement may end a failed transaction
		tx = nil
	}
	return Refine(ctx, tx.Do(ctx, func(within context.Context) error {
		if tx := cluster.TxOf(within); tx != nil {
			pl.tables.taken = new(tx.Preview(st.Properties().Access == syntax.Writes))
		}
		return task.Run(func() error { return f(ctx, pl) })
	}))
}

// bindStatement binds the query in a statement that does not run. It returns nil if there is none.
func (pl *planner) bindStatement(
	ctx context.Context, st syntax.Statement, text string, bind func(*syntax.Query) (*sql.Bound, error),
) (b *sql.Bound, err error) {
	q, change := sql.QueryIn(st)
	err = pl.lookUp(func() error {
		if change != nil {
			if _, err := pl.session.resolve(pl.tables.snapshot(), change.Table.Name); err != nil {
				return err
			}
			t, err := pl.Table(ctx, sql.TableRef{Name: change.Table.Name, Reader: access.DefinitionsOnly})
			target, ok := t.(*cluster.Table)
			if err == nil && (!ok || target.View() != "") {
				err = sqlstate.Errorf(sqlstate.WrongObjectType, "%s is a view, and only a table can be changed", t.Name())
			}
			s := &statement{ctx: ctx, text: text, session: pl.session, planner: pl}
			if err != nil {
				return s.noTable(change.Table, err)
			}
			q = change.For(s.targetOf(target))
		}
		if q != nil {
			b, err = bind(q)
		}
		return err
	})
	return b, err
}

// hasOwnColumns reports whether the columns of a statement, if any, are those of its bound query.
func hasOwnColumns(st syntax.Statement) bool {
	_, query := st.(*syntax.Select)
	_, change := st.(*syntax.Change)
	return query || change
}

// setColumns sets the columns, and reports whether st has its own.
func (d *Description) setColumns(st syntax.Statement, b *sql.Bound) bool {
	if !hasOwnColumns(st) {
		return false
	}
	n := b.Plan
	if b.Changes != nil {
		n = b.Changes.Returning
	}
	if n != nil {
		d.Schema = plan.SchemaOf(n)
	}
	if !d.strict {
		d.Schema = d.Schema.Base()
	}
	d.Origins = make([]Origin, len(d.Columns))
	for i := range d.Origins {
		d.Origins[i] = originOf(n, i)
	}
	return true
}

func originOf(n plan.Node, col int) Origin {
	for col >= 0 {
		if scan, ok := n.(*plan.Scan); ok && pgcatalog.TableOID(scan.Table) != 0 {
			return Origin{pgcatalog.TableOID(scan.Table), int16(scan.Cols[col] + 1)}
		}
		from := plan.Origin(n, &plan.Column{Index: col})
		n, col = from.Input, from.Column()
	}
	return Origin{}
}

// fixedColumns returns the columns of a statement that has none of its own.
func (s *Session) fixedColumns(ctx context.Context, st syntax.Statement, text string, args []syntax.Arg) (sqltype.Schema, error) {
	switch st := st.(type) {
	case *syntax.Summarize:
		return sqltype.Schema{Columns: summaryFields()}, nil
	case *syntax.Explain:
		return explainColumns(st), nil
	}
	if p := st.Properties(); !p.ReturnsRows || p.Access == syntax.Writes {
		return sqltype.Schema{}, nil
	}
	r, err := s.core.run(ctx, s, st, text, args) // SHOW and DESCRIBE are cheap
	if err != nil {
		return sqltype.Schema{}, err
	}
	r.Close() // an error would concern rows that nobody reads
	return r.Schema, nil
}

// ParamPlaces returns the types that a query asks of its n parameters. Those that it cannot tell
// are text or unknown, also if the query is wrong.
func (s *Session) ParamPlaces(ctx context.Context, text string, n int) ([]sqltype.Type, error) {
	types := slices.Repeat([]sqltype.Type{sqltype.Unknown}, n)
	st, release, err := s.Prepare(ctx, text)
	defer release()
	query, ok := st.(*syntax.Select)
	if err != nil || !ok {
		return types, ctx.Err()
	}
	return types, s.preview(ctx, st, func(ctx context.Context, pl *planner) error {
		_, _ = pl.bindStatement(ctx, query, text, func(q *syntax.Query) (*sql.Bound, error) {
			return sql.BindTypes(ctx, q, pl, types) // a parameter that has become text may fail it
		})
		return ctx.Err()
	})
}
