package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// formatSample is the number of values that show whether a column has a format of dates.
const formatSample = 100

func stringConst(s string) *plan.Const { return &plan.Const{Value: column.StringValue(s)} }

// parsesAs reports whether s has a format of STRPTIME. The error is about the format.
func parsesAs(s, format string) (bool, error) {
	x, err := plan.ApplyNamed("STRPTIME", stringConst(s), stringConst(format))
	if err != nil {
		return false, err
	}
	v, err := eval.Constant(x)
	return v.Valid, err
}

// withTimeFormats returns the rows r of the file t with dates and timestamps in place of the
// columns that have the formats in o. The name of the file is token at.
func (b *binder) withTimeFormats(r *rel, t plan.Table, o *sor.Options, at int) (*rel, error) {
	p := &plan.Project{Input: r.node, Exprs: plan.ColumnsOf(r.node), Names: plan.NamesOf(r.node)}
	cols := slices.Clone(r.cols)
	for i := range cols {
		format := b.formatOfColumn(t, i, o)
		if format == "" {
			continue
		}
		text := &plan.Cast{X: p.Exprs[i], To: column.String}
		x, err := b.apply(at, "STRPTIME", text, stringConst(format))
		if err != nil {
			return nil, err
		}
		p.Exprs[i], cols[i].t = x, plan.TypeOf(x)
	}
	return &rel{node: p, cols: cols}, nil
}

// withTimesInZone returns the rows r of a text file. The columns to which o gives types with times
// are read as a cast reads texts.
func (b *binder) withTimesInZone(r *rel, o *sor.Options) *rel {
	given := slices.Concat(o.Types, o.Columns)
	for i, col := range r.cols {
		isIt := func(c sor.Column) bool { return c.Typed && strings.EqualFold(c.Name, col.name) }
		if b.zone.exists() && col.t.HasTimes() && slices.ContainsFunc(given, isIt) {
			r = r.withColumn(i, plan.ReadTimes(plan.ColumnsOf(r.node)[i], col.t, b.zone.name, b.zone.rules.TimeStyle))
		}
	}
	return r
}

// formatOfColumn returns the format in o that a column has, or "". A type that was given to the
// column decides, and else its first values.
func (b *binder) formatOfColumn(t plan.Table, col int, o *sor.Options) string {
	f := t.Fields()[col]
	for _, c := range slices.Concat(o.Types, o.Columns) {
		if c.Typed && strings.EqualFold(c.Name, f.Name) {
			return map[column.TextKind]string{column.Date: o.SQL.DateFormat, column.Timestamp: o.SQL.TimestampFormat}[o.Kinds[c.Name]]
		}
	}
	if o.AllText || f.Type != column.String && f.Type != column.Int {
		return ""
	}
	values := b.firstValues(t, col)
	for _, format := range []string{o.SQL.DateFormat, o.SQL.TimestampFormat} {
		misfits := func(s string) bool {
			fits, _ := parsesAs(s, format) // the parser has checked the format
			return !fits
		}
		if format != "" && values != nil && !slices.ContainsFunc(values, misfits) {
			return format
		}
	}
	return ""
}

// firstValues returns the texts of up to formatSample values of a column, without NULLs and the
// words for them. The query reports it if they cannot be read.
func (b *binder) firstValues(t plan.Table, col int) (texts []string) {
	for chunk := 0; chunk < t.Chunks() && texts == nil; chunk++ {
		a, err := t.Column(b.ctx, chunk, col)
		if err != nil {
			return nil
		}
		for row := 0; row < a.N && len(texts) < formatSample; row++ {
			if v := a.Value(row); v.Valid && v.String() != "" && !times.IsMissing(v.String()) {
				texts = append(texts, v.String())
			}
		}
	}
	return texts
}
