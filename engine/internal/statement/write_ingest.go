package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Ingest is a statement whose rows come from a client while it runs. The table gets all of them or
// none. The rows come only once, so it is never retried.
type Ingest struct {
	*syntax.CopyStream
	// Open is called once, with the types that the table has for the columns of the rows. It returns
	// a function for the next rows, which ends with io.EOF. The table keeps none of their memory.
	Open func(ctx context.Context, columns sqltype.Schema) (next func() (*vector.Batch, error), err error)

	// If the table is missing and Create is set, or exists and Append is not, the rows become a new
	// table with the columns New. It takes the place of another only if Replace is set.
	Create, Append, Replace bool
	New                     sqltype.Schema

	// Absolute is "", or names the table in any search path, in case that has changed meanwhile.
	Absolute string
	// Yields says that ALTER TABLE does not wait, because the sender of the rows may be waiting for
	// it. The Ingest fails if its rows no longer fit.
	Yields bool
	// Conformed has the columns whose values come exactly as a type stores them, by name.
	Conformed map[string]sqltype.Type
}

// Properties implements syntax.Statement.
func (*Ingest) Properties() syntax.Properties { return syntax.Properties{Kind: "COPY"} }

func (s *statement) ingest(st *Ingest) (*Result, error) {
	if st.Absolute != "" {
		if now, err := s.nameOf(st.Into.Table.Name); err != nil || names.Absolute(now) != st.Absolute {
			st.Into.Table.Name = st.Absolute
		}
	}
	s.yields = st.Yields
	ref := st.Into.Table
	exists := s.exists(ref.Name)
	if exists && st.Append || !exists && !st.Create {
		return s.modifyWith(st.Into, st.append)
	}
	name, absolute, err := s.newName(names.Table, ref, false)
	if err == nil && st.Replace {
		name, err = s.replaceable(absolute)
	} else if err == nil {
		name, err = s.nameOf(absolute.Name)
	}
	if err != nil {
		return nil, s.at(ref, err)
	}
	var errOfRows error // this error is not about the table
	target := s.newTable(name, nil).WithColumns(load.StoredColumns(st.New))
	rows, err := s.storeTable(s.ctx, absolute, target, st.Replace, func(w *load.Writer) error {
		errOfRows = st.each(s, st.New, func(b *vector.Batch) error { return w.Batch(s.ctx, b) })
		return errOfRows
	})
	if err != nil {
		return nil, cmp.Or(errOfRows, s.at(ref, err))
	}
	s.warnOfFewReplicas(name)
	return &Result{Affected: rows}, nil
}

// each passes the rows to f.
func (st *Ingest) each(s *statement, columns sqltype.Schema, f func(*vector.Batch) error) error {
	s.consumes = true
	next, err := st.Open(s.ctx, columns)
	for err == nil {
		var b *vector.Batch
		if b, err = next(); err == io.EOF {
			return s.ctx.Err()
		} else if err == nil {
			b.Losses, b.Stop = loss.From(s.ctx), s.ctx.Err
			err = cmp.Or(f(b), s.ctx.Err())
		}
	}
	return err
}

// append computes the query n of st.Into for the rows, and writes the results.
func (st *Ingest) append(m *modifier, n plan.Node) error {
	var columns sqltype.Schema
	p := n.(*plan.Project)
	for _, f := range p.Input.Fields() {
		columns.Add(f.Name, m.target.Type(slices.IndexFunc(m.target.Columns, func(c column.Field) bool { return c.Name == f.Name })))
	}
	for col, c := range m.target.Columns {
		if t, ok := st.Conformed[c.Name]; ok && t == m.target.Type(col) {
			m.w.Unchanged(col)
		}
	}
	values, cols := make([]*eval.Evaluator, len(p.Exprs)), make([]*vector.Vec, len(p.Exprs))
	for i, x := range p.Exprs {
		values[i] = eval.New(lower.Expr(x))
	}
	return st.each(m.statement, columns, func(b *vector.Batch) (err error) {
		for i, value := range values {
			if given, ok := p.Exprs[i].(*plan.Column); ok {
				cols[i] = b.Native(given.Index) // times may stay numbers
			} else if cols[i], err = value.Eval(b); err != nil {
				return err
			}
		}
		return m.apply(vector.NewBatch(b.Len(), cols))
	})
}

// Repeated runs a statement that changes rows once for each row of values of its parameters, the
// first of which are the arguments of Run. All runs take effect or none.
type Repeated struct {
	First syntax.Statement
	Next  func() ([]syntax.Arg, error) // returns nil after the last row
}

// Properties implements syntax.Statement.
func (st *Repeated) Properties() syntax.Properties {
	return syntax.Properties{Kind: st.First.Properties().Kind}
}

func (s *statement) repeat(st *Repeated) (*Result, error) {
	first, ok := st.First.(*syntax.Change)
	if !ok {
		return nil, errors.New("only INSERT, UPDATE, DELETE and MERGE take several rows of parameters")
	}
	if first.OnlyValues() { // all rows become one append
		return s.modifyWith(first, func(m *modifier, _ plan.Node) error {
			return st.each(s, func(c *syntax.Change) error {
				b, err := s.bindChange(c.For(m.target))
				if err != nil {
					return err
				}
				Warn(s.ctx, b.Warnings...)
				return m.write(b.Plan)
			})
		})
	}
	lock, all := (*cluster.Tx).Lock, &Result{}
	if first.Appends {
		lock = (*cluster.Tx).LockLocal
	}
	return s.changeWith(lock, first.Table, func(*cluster.Tx, string) (*Result, error) {
		return all, st.each(s, func(c *syntax.Change) error {
			r, err := s.modify(c)
			if err != nil {
				return err
			}
			all.Affected += r.Affected
			return r.Close()
		})
	})
}

// maxRepeatedWarnings is the number of warnings of a Repeated after which it drops further ones.
const maxRepeatedWarnings = 20

// each calls f with the statement for each row, whose values are in s.args then.
func (st *Repeated) each(s *statement, f func(*syntax.Change) error) error {
	s.consumes = true
	for row := 1; s.args != nil; row++ {
		parsed, release, err := Parse(s.ctx, s.planner.memory, s.session.Settings().Dialect, s.text, s.args)
		if err == nil {
			err = f(parsed.(*syntax.Change))
		}
		release()
		if err == nil {
			stop := activity.Of(s.ctx).AwaitClient()
			s.args, err = st.Next()
			stop()
		} else if e := (*syntax.Error)(nil); errors.As(err, &e) {
			e.Msg += fmt.Sprintf(" (row %d of the parameters)", row)
		}
		if err = cmp.Or(err, s.ctx.Err()); err != nil {
			return err
		}
		s.keepWarnings(maxRepeatedWarnings)
	}
	return nil
}
