package statement

import (
	"context"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file implements sql.Inspector.

var textType = sqltype.Type{Storage: column.String}

// Describe implements sql.Inspector.
func (pl *planner) Describe(columns []sql.DescribedColumn) (*plan.Values, error) {
	if pl.tables.files.Provisional() { // later rows and files may change the columns
		return nil, errProvisional
	}
	v := &plan.Values{}
	for name := range strings.FieldsSeq("column_name column_type null key default extra") {
		v.Add(name, textType)
	}
	var definition cluster.Schema
	for i, c := range columns {
		if stored, ok := c.Table.(*cluster.Table); ok && i == 0 {
			definition = catalog.Shown(stored.Schema())
		}
		var declared cluster.Column
		if i < len(definition.Columns) {
			declared = definition.Columns[i]
		}
		nullable, key := "YES", keyMark(definition.Keys, declared.Name)
		if declared.NotNull || key == "PRI" {
			nullable = "NO"
		}
		row := []column.Value{column.StringValue(c.Name)}
		for _, text := range []string{c.Type, nullable, key, declared.Default, ""} {
			row = append(row, column.Value{Type: column.String, Valid: text != "", Str: text})
		}
		v.Rows = append(v.Rows, row)
	}
	return v, nil
}

// keyMark returns PRI for a column of the primary key, UNI for one of another key, and else "".
func keyMark(keys []cluster.UniqueKey, name string) (mark string) {
	for _, k := range keys {
		switch {
		case !slices.Contains(k.Columns, name):
		case k.Primary:
			return "PRI"
		default:
			mark = "UNI"
		}
	}
	return mark
}

// Summarize implements sql.Inspector.
func (pl *planner) Summarize(ctx context.Context, n plan.Node, columns []sql.DescribedColumn) (*plan.Values, error) {
	v := &plan.Values{}
	v.Add("column_name", textType)
	v.Add("column_type", textType)
	for _, a := range summary {
		if a.numbers {
			a.t = column.String
		}
		v.Add(a.name, sqltype.Type{Storage: a.t})
	}
	v.Add("null_percentage", sqltype.Decimal(9, 2))
	switch {
	case pl.hidesRows:
		return v, nil
	case pl.tables.files.Provisional():
		return nil, errProvisional
	case pl.mode == planning: // the columns of a PIVOT may depend on these rows
		pl.mode = describing
		defer func() { pl.mode = planning }()
	}
	pl.tables.files.NoteReads(n)
	rows, err := pl.summaryRows(ctx, n, true)
	types := plan.SchemaOf(n)
	for i, row := range rows {
		row[1].Str = columns[i].Type
		formatStatistics(row[2:], types.Type(i))
	}
	v.Rows = rows
	return v, err
}

// formatStatistics gives DuckDB's types to the values from min to null_percentage, which are those
// of a column of the type t.
func formatStatistics(values []column.Value, t sqltype.Type) {
	for i, a := range summary {
		v := &values[i]
		switch {
		case a.t == column.Int:
		case !v.Valid:
			*v = column.Null(column.String)
		case a.agg.Param != 0 && t.Storage == column.Int: // a whole quartile can be cast back
			*v = column.StringValue(strings.TrimSuffix(v.String(), ".0"))
		case a.numbers:
			*v = column.StringValue(v.String())
		case t.Sub == sqltype.Blob:
			v.Str = sqltype.BlobText(v.Str)
		case t.Of == column.Decimal && !t.AnyScale:
			v.Str = decimal.WithScale(v.Str, int(t.Scale))
		}
	}
	percentage := &values[len(summary)].Float
	*percentage = math.Round(*percentage*100) / 100
}

// Show implements sql.Inspector.
func (pl *planner) Show(ctx context.Context, st syntax.Statement, text string) (*plan.Values, error) {
	if err := CheckReadOnly(ctx, st); err != nil {
		return nil, err
	}
	// SHOW CREATE TABLE turns off its planner's checks of privileges, so it must not get pl.
	s := &statement{core: pl.core, ctx: ctx, text: text, session: pl.session, end: func() {}}
	s.planner = pl.session.newPlanner(ctx)
	s.planner.tables.taken = new(pl.tables.snapshot())
	r, err := s.run(st)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	v := &plan.Values{Schema: r.Schema}
	for b := r.Next(); b != nil; b = r.Next() {
		for i := range b.Len() {
			row := make([]column.Value, len(v.Columns))
			for col := range row {
				row[col] = b.Col(col).Value(i)
			}
			v.Rows = append(v.Rows, row)
		}
	}
	return v, r.Err()
}
