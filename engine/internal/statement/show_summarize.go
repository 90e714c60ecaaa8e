package statement

import (
	"context"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
)

// summary has the aggregates that SUMMARIZE shows of each column, after its name and type.
var summary = []struct {
	name    string
	agg     plan.Agg
	numbers bool // NULL for columns of other types
	t       column.Type
}{
	{"min", plan.Agg{Func: aggregate.Min}, false, column.String},
	{"max", plan.Agg{Func: aggregate.Max}, false, column.String},
	{"approx_unique", plan.Agg{Func: aggregate.ApproxCountDistinct}, false, column.Int},
	{"avg", plan.Agg{Func: aggregate.Avg}, true, column.Float},
	{"std", plan.Agg{Func: aggregate.StddevSamp}, true, column.Float},
	{"q25", plan.Agg{Func: aggregate.Quantile, Param: 0.25}, true, column.Float},
	{"q50", plan.Agg{Func: aggregate.Quantile, Param: 0.5}, true, column.Float},
	{"q75", plan.Agg{Func: aggregate.Quantile, Param: 0.75}, true, column.Float},
	{"count", plan.Agg{Func: aggregate.Count}, false, column.Int},
}

// summarize returns a row of statistics for each column of a table or query. It reads all rows
// once.
func (s *statement) summarize(st *syntax.Summarize) (*Result, error) {
	var t plan.Table
	var in plan.Node
	var err error
	if st.Query != nil {
		in, err = s.boundPlan(st.Query)
	} else {
		t, in, err = s.scan(st.Table)
		s.warnOfFiles()
	}
	if err != nil {
		return nil, err
	}
	rows, err := s.planner.summaryRows(s.ctx, in, s.session.Settings().Dialect.Rules().SummaryCountsRows)
	if err != nil {
		return nil, err
	}
	return s.withTypeNames(Values(summaryFields(), rows), declaredSchema(t, in)), nil
}

// summaryRows runs a plan, and returns a row of summaryFields for each of its columns. With
// countsRows, the count includes NULLs.
func (pl *planner) summaryRows(ctx context.Context, in plan.Node, countsRows bool) ([][]column.Value, error) {
	all := &plan.Aggregate{Input: in, Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}}, Names: []string{"rows"}}
	for _, c := range plan.ColumnsOf(in) {
		for _, a := range summary {
			x := c
			if a.numbers {
				x = plan.AsNumber(x)
			}
			if a.numbers && x.Type() != column.Int && x.Type() != column.Float {
				x = &plan.Const{Value: column.Null(column.Float)}
			}
			a.agg.Args = []plan.Expr{x}
			g, err := plan.NewAgg(a.agg)
			if err != nil {
				return nil, err
			}
			all.Aggs, all.Names = append(all.Aggs, g), append(all.Names, a.name)
		}
	}
	// Its MIN and MAX are not the user's, and get no checks.
	ctx = loss.With(ctx, nil)
	p, err := pl.optimizeResult(ctx, plan.Grouped(all))
	if err != nil {
		return nil, err
	}
	r := pl.start(ctx, p, func() {})
	r.End = nil // the statement may still need its tables
	defer r.Close()
	b := r.Next()
	if b == nil {
		return nil, r.Err()
	}
	count, at := b.Col(0).Value(0).Int, 0
	rows := make([][]column.Value, len(in.Fields()))
	for i, f := range in.Fields() {
		row := []column.Value{column.StringValue(f.Name), column.StringValue(f.Type.String())}
		var v column.Value
		for _, a := range summary {
			at++
			v = b.Col(at).Value(0)
			if a.t == column.String && v.Valid {
				v = column.StringValue(strings.Clone(v.String())) // the table may be dropped before the result is read
			} else if !v.Valid {
				v = column.Null(a.t)
			}
			row = append(row, v)
		}
		nulls := column.Null(column.Float)
		if count > 0 { // v is the number of values
			nulls = column.FloatValue(100 * float64(count-v.Int) / float64(count))
		}
		if countsRows {
			row[len(row)-1] = column.IntValue(count)
		}
		rows[i] = append(row, nulls)
	}
	return rows, nil
}

// summaryFields returns the columns of a SUMMARIZE.
func summaryFields() []column.Field {
	fields := []column.Field{{Name: "column", Type: column.String}, {Name: "type", Type: column.String}}
	for _, a := range summary {
		fields = append(fields, column.Field{Name: a.name, Type: a.t})
	}
	return append(fields, column.Field{Name: "null_percentage", Type: column.Float})
}
