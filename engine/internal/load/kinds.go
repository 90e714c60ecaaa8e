package load

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// commit commits a table with the columns and kinds of a report.
func commit(ctx context.Context, w *cluster.Writer, r *sor.Report, dicts []*column.Dict, o Options) (*cluster.Table, error) {
	order, err := times.ParseOrder(o.Dates)
	if err != nil {
		return nil, err
	}
	declared := make([]sqltype.Declaration, len(r.Fields))
	for i := range declared {
		declared[i] = r.Declaration(i)
		declared[i].Order = cmp.Or(order, declared[i].Order)
		if o.KeepsDomains {
			declared[i].Name = cmp.Or(o.SQL.Casts.Types[r.Fields[i].Name].Domain, declared[i].Name)
		}
		if !o.appends && declared[i].Name == "" {
			declared[i].Name = o.partitions.DeclaredName(r.Fields[i].Name, declared[i].Kind)
		}
	}
	fields := r.Fields
	if s := o.subset; s != nil {
		fields, dicts = spread(s, slices.Clone(w.Fields()), fields), spread(s, dictionaries(s.dicts), dicts)
		declared = spread(s, make([]sqltype.Declaration, len(fields)), declared)
		for col, f := range w.Fields() {
			fields[col].Name = f.Name // the file may have it in another case
		}
	}
	if declared, err = o.conformer.Declare(declared); err != nil {
		return nil, err
	}
	w.Declare(declared)
	return w.Commit(ctx, fields, dicts)
}

// invalidTimes returns warnings for the columns of times in which the new chunks of w have a string
// that is not a time. Columns with the same string share one.
func invalidTimes(w *cluster.Writer, fields []column.Field, chunks int, stats func(chunk, col int) column.Stats) (warnings []string) {
	var odd []string                // the string of each warning
	others := map[string][]string{} // further columns that have it
	for col, k := range w.Kinds() {
		for c := 0; k.Of.IsTime() && c < chunks; c++ {
			n := stats(c, col).Times
			if n == nil || n.Odd == "" {
				continue
			}
			if names, ok := others[n.Odd]; ok {
				others[n.Odd] = append(names, fields[col].Name)
				break
			}
			odd, others[n.Odd] = append(odd, n.Odd), nil
			warnings = append(warnings, fmt.Sprintf("column %s: %s is no %s, and stays as it is", fields[col].Name, n.Odd, k.Of))
			break
		}
	}
	for i, s := range odd {
		if names := others[s]; names != nil {
			warnings[i] += "; likewise in " + strings.Join(names, ", ")
		}
	}
	return warnings
}

// widenedColumns returns a warning for each column whose width has come from a query, and is too
// small for the new chunks of w.
func widenedColumns(w *cluster.Writer, chunks int, stats func(chunk, col int) column.Stats) (warnings []string) {
	for col, f := range w.Fields() {
		all := func(yield func(column.Stats) bool) {
			for c := 0; c < chunks && yield(stats(c, col)); c++ {
			}
		}
		if d := w.Declared(col); d.Widened(all) != d {
			warnings = append(warnings, conform.WarnOfWidening(f.Name, sqltype.Type{Storage: f.Type}.AsDeclared(d.Name)))
		}
	}
	return warnings
}

// withTimeStats returns a copy of the numbers of times in one form, with exact statistics.
func withTimeStats(a *column.Array) *column.Array {
	numbers, b, known := *a, column.NewBuilder(column.Int, nil), a.Stats.Times
	numbers.Type = column.Int
	v := vector.Vec{Int: b.ExtendInts(a.N)} // loading v fills b
	vector.Load(&v, &numbers, 0, a.N, nil)
	unit := typetext.Coarsen(v.Int, known.Unit)
	for row, isNull := range v.Null {
		if isNull {
			b.SetNull(row)
		}
	}
	a = b.Finish()
	n := times.OfOneForm(known.Forms[0], unit, a.Stats.Min.Int, a.Stats.Max.Int, int64(a.N)-a.Stats.Nulls)
	least, greatest, _ := n.Bounds()
	a.Type, a.Stats.Times, a.Stats.Min, a.Stats.Max = column.String, n, column.StringValue(least), column.StringValue(greatest)
	return a
}
