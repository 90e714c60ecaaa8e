package statement

import (
	"fmt"
	"math"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/source"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
)

// modify runs a statement that changes rows.
func (s *statement) modify(st *sql.Change) (*Result, error) {
	if !st.Appends {
		return nil, fmt.Errorf("%s is not possible here", st.Kind)
	}
	name, err := s.nameOf(st.Table.Name)
	if err != nil {
		return nil, s.at(st.Table, err)
	}
	return (&modifier{statement: s, st: st, name: name}).run()
}

// modifier is one attempt of a sql.Change. It streams the rows of its query into a set of deleted
// rows and a writer of new ones.
type modifier struct {
	*statement
	*sql.Changes
	st     *sql.Change
	name   string
	target *sql.Target

	w        *load.Writer // nil until it is needed
	kinds    collate.Kinds
	inserted int64       // rows without an id
	next     int64       // of the identity column
	last     int64       // its value in the last inserted row
	returned *exec.Table // the input of RETURNING, or nil
}

func (m *modifier) run() (r *Result, err error) {
	if m.w, err = m.Append(m.ctx, m.name); err != nil {
		return nil, m.noTable(m.st.Table, err)
	}
	defer m.w.Abort()
	m.target = &sql.Target{Schema: collate.Schema{Columns: m.w.Fields(), Kinds: m.w.Kinds()}, Identity: -1}
	b, err := m.bindChange(m.st.For(m.target))
	if err != nil {
		return nil, err
	}
	m.warnings = append(append(m.warnings, b.Warnings...), m.tables.files.Warnings()...)
	m.Changes, m.kinds = b.Changes, plan.Kinds(b.Plan)
	m.describeRows()
	if m.Returning == nil && m.ID < 0 && m.target.Identity < 0 {
		err = m.insert(m.w, b.Plan)
		m.inserted = m.w.Len()
	} else {
		err = m.stream(b.Plan)
	}
	if err != nil {
		return nil, err
	}
	rows := m.inserted
	r = done("%s: %s %s", m.st.Table.Name, plan.Plural(rows, "row"), m.st.Verb)
	if r.Affected, r.LastInsertID = rows, m.last; m.Returning != nil {
		if err := m.computeReturning(r); err != nil {
			return nil, err
		}
	}
	if err := m.w.Commit(m.ctx); err != nil {
		r.Close()
		return nil, m.at(m.st.Table, err)
	}
	r.Warnings = m.w.Warnings()
	return r, nil
}

// bindChange binds the query of a sql.Change.
func (s *statement) bindChange(q *sql.Query) (*sql.Bound, error) {
	return s.bindFiles(func() (*sql.Bound, error) {
		b, err := s.tables.bind(s.ctx, q, s.args)
		if err == nil && b.Changes.Returning != nil && plan.Subqueries(b.Changes.Returning) != nil {
			s.tables.files.For(source.Whole) // the plan does not show what these read of them
			return s.tables.bind(s.ctx, q, s.args)
		}
		return b, err
	})
}

// describeRows tells the writer what is known of the values that it will get.
func (m *modifier) describeRows() {
	for col := range m.Width {
		if m.Unchanged != nil && m.Unchanged[col] {
			m.w.Unchanged(col)
		} else if k := m.kinds.At(col); k.IsNested() {
			m.w.From(col, k)
		}
	}
}

// stream runs the bound query, and applies its rows.
func (m *modifier) stream(bound plan.Node) error {
	n, err := m.optimized(bound)
	if err != nil {
		return err
	}
	if m.Returning != nil {
		m.beginReturning(n.Fields())
	}
	return m.runStep(m.ctx, &step{plan: n}, m.apply)
}

// apply applies some rows of the query.
func (m *modifier) apply(b *vector.Batch) error {
	m.inserted += int64(b.Len())
	if m.Writes < 0 {
		return m.add(b, m.Width > 0)
	}
	var written, others []int32
	for row, writes := range b.Col(m.Writes).Bool[:b.Len()] {
		if writes {
			written = append(written, int32(row))
		} else {
			others = append(others, int32(row))
		}
	}
	for i, rows := range [][]int32{written, others} {
		if rows != nil {
			part := &vector.Batch{}
			part.Sub(b, rows)
			if err := m.add(part, i == 0); err != nil {
				return err
			}
		}
	}
	return nil
}

// add keeps some rows for RETURNING, and writes them if they are new.
func (m *modifier) add(b *vector.Batch, writes bool) (err error) {
	cols := make([]*vector.Vec, b.Width())
	for i := range cols {
		cols[i] = b.Col(i)
	}
	if writes {
		if col := m.target.Identity; col >= 0 {
			cols[col], err = m.identities(cols[col], b)
		}
		if err == nil && m.Returning != nil {
			err = m.w.Conform(cols)
		}
		if err == nil {
			err = m.w.Batch(m.ctx, vector.NewBatch(b.Len(), cols))
		}
	}
	if err != nil || m.Returning == nil {
		return err
	}
	kept := make([]*vector.Vec, len(m.Returned))
	for i, col := range m.Returned {
		kept[i] = cols[col]
	}
	return m.returned.Add(vector.NewBatch(b.Len(), kept))
}

// identities returns the identity column of b with the next values for the NULLs of inserted rows.
func (m *modifier) identities(given *vector.Vec, b *vector.Batch) (*vector.Vec, error) {
	v := given.Clone()
	v.Const = false
	for row := range b.Len() {
		if m.ID < 0 || b.Col(m.ID).IsNull(row) {
			if v.IsNull(row) {
				if m.next == math.MaxInt64 {
					return nil, fmt.Errorf("the identity column %s of %s has no more values", m.target.Columns[m.target.Identity].Name, m.name)
				}
				v.Int[row], v.Null[row] = m.next, false
			}
			m.last = v.Int[row]
		}
		if !v.IsNull(row) {
			m.next = max(m.next, min(v.Int[row], math.MaxInt64-1)+1)
		}
	}
	return v, nil
}
