package statement

import (
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A new table has its history from its first row on. CREATE TABLE AS and LOAD apply its other
// options and CLUSTER BY to the filled table, as ALTER TABLE does, and commit both together.

func isHistory(a syntax.Alteration) bool {
	return a.Action == syntax.SetOption && a.Name.Name == "history"
}

func makesStrict(a syntax.Alteration) bool {
	return a.Action == syntax.SetOption && a.Name.Name == "strict" && a.Text == "true"
}

func withoutHistory(parts []syntax.Alteration) []syntax.Alteration {
	return slices.DeleteFunc(slices.Clone(parts), isHistory)
}

// newTable returns the target for a new table with a stored name. It gets the history among the
// parts of its definition, or else that of the session.
func (s *statement) newTable(name string, parts []syntax.Alteration) load.Target {
	t := load.Target{Name: name}
	if i := slices.IndexFunc(parts, isHistory); i >= 0 {
		t.History, t.HistoryGiven = parts[i].Text, true
	} else {
		t.History, _ = timetravel.ParsePeriod(s.session.Settings().History) // SET has checked the period
	}
	return t
}

// withOptions calls fill, and gives the new table its options. fill returns the stored name, or ""
// if it has made no table.
func (s *statement) withOptions(
	at syntax.Ref, parts []syntax.Alteration, fill func() (string, *Result, error),
) (*Result, error) {
	parts = withoutHistory(parts)
	if len(parts) == 0 {
		_, r, err := fill()
		return r, err
	}
	return s.transact(at, func(tx *cluster.Tx) (*Result, error) {
		name, r, err := fill()
		if err != nil || name == "" {
			return r, err
		}
		d := &definition{s: s, table: name}
		if _, err := d.step(tx, parts, parts); err != nil {
			return nil, s.at(at, err)
		}
		return r, nil
	})
}

// checkOptions returns the errors of withOptions before a table with some columns is filled, and
// else a schema with the options.
func (s *statement) checkOptions(
	table string, columns sqltype.Schema, parts []syntax.Alteration,
) (*cluster.Schema, error) {
	d := &definition{s: s, table: table}
	for i, declared := range columns.Declarations() {
		d.Columns = append(d.Columns, cluster.Column{Field: columns.Columns[i], Declared: declared})
	}
	if err := d.apply(parts...); err != nil {
		return nil, err
	}
	return &d.Schema, d.finishRetention(parts)
}

// checkOptionsOfLoad is checkOptions for the history, and for CLUSTER BY if st lists all columns.
// Else the last row may bring another column, and it may always bring another type.
func (s *statement) checkOptionsOfLoad(table string, st *syntax.Load, in input.Files) error {
	var columns sqltype.Schema
	for _, c := range st.Options.Columns {
		columns.Add(c.Name, sqltype.Type{Storage: c.Type})
	}
	o := &st.Options
	listsAll := len(o.Columns) > 0 && o.FileColumn == "" && !o.SQL.Renames() && in.With(o).Partitions == nil
	parts := slices.DeleteFunc(slices.Clone(st.Parts), func(a syntax.Alteration) bool {
		return !isHistory(a) && (a.Action != syntax.ClusterBy || !listsAll)
	})
	_, err := s.checkOptions(table, columns, parts)
	return err
}
