package cluster

import (
	"context"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
)

func TestAWriterCannotAvoidTheRowCheck(t *testing.T) {
	ctx := t.Context()
	n, err := Open(ctx, Options{Dir: t.TempDir()})
	must(t, err)
	defer n.Close()
	createNumbers(t, ctx, n, 1)
	table, err := n.Table(ctx, "t")
	must(t, err)
	s, tx := table.Schema(), n.Begin()
	must(t, table.Release())
	s.Strict, s.Checks = true, []Check{{Name: "c", Condition: "n < 5"}}
	must(t, tx.Alter(ctx, "t", s))
	must(t, tx.Commit(ctx))

	appendRow := func(value int64) error {
		w, err := n.Append(ctx, "t")
		must(t, err)
		if !w.Plain() {
			t.Error("the append needs a lock")
		}
		number, other := column.NewBuilder(column.Int, nil), column.NewBuilder(numberFields[1].Type, nil)
		number.Append(column.IntValue(value))
		other.AppendNull()
		must(t, w.Write(ctx, 0, []*column.Array{number.Finish(), other.Finish()}))
		added, err := w.Commit(ctx, numberFields, make([]*column.Dict, 2))
		if err != nil {
			return err
		}
		return added.Release()
	}
	wantErr(t, appendRow(1), errNoRowCheck)
	n.SetRowCheck(func(ctx context.Context, rows *Table, first int) error {
		a, err := rows.Column(ctx, first, 0)
		if err == nil && a.Value(0).Int >= 5 {
			return ErrConstraint
		}
		return err
	})
	wantErr(t, appendRow(7), ErrConstraint)
	must(t, appendRow(2))
	table, err = n.Table(ctx, "t")
	must(t, err)
	defer table.Release()
	if table.Rows() != 2 {
		t.Errorf("the table has %d rows", table.Rows())
	}
}

func TestLateRowsStayUnlessTheChecksAreStricter(t *testing.T) {
	old := Schema{Strict: true, Columns: []Column{{ID: 1}}, Checks: []Check{{Name: "c", Condition: "n > 0"}}}
	for name, c := range map[string]struct {
		change func(*Schema)
		stay   bool
	}{
		"comment":       {func(s *Schema) { s.Comment = "events" }, true},
		"new column":    {func(s *Schema) { s.Columns = append(s.Columns, Column{ID: 2}) }, true},
		"renamed check": {func(s *Schema) { s.Checks[0].Name = "d" }, true},
		"dropped check": {func(s *Schema) { s.Checks = nil }, true},
		"other check":   {func(s *Schema) { s.Checks[0].Condition = "n > 1" }, false},
		"narrower type": {func(s *Schema) { s.Columns[0].Declared.Name = "SMALLINT" }, false},
		"foreign key":   {func(s *Schema) { s.ForeignKeys = []ForeignKey{{Name: "k"}} }, false},
	} {
		next := storage.CloneSchema(old)
		c.change(&next)
		if got := acceptsEarlierRows(&old, &next); got != c.stay {
			t.Errorf("%s: %t", name, got)
		}
	}
}
