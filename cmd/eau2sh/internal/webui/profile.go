package webui

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine"
)

// A profile lists topValues frequent values, or all values if there are up to allValues. Among more
// than manyValues distinct ones, it looks for them in a sample of about sampleRows rows.
const (
	topValues  = 10
	allValues  = 16
	manyValues = 500_000
	sampleRows = 100_000
	labelSize  = 200
)

// profileRequest names a column by its position, since the names of a result may repeat.
type profileRequest struct {
	Table  string // or else
	SQL    string // a query
	Column int
}

// statistics is the first event of a profile.
type statistics struct {
	Rows     int64       `json:"rows"`
	Nulls    int64       `json:"nulls"`
	Distinct int64       `json:"distinct"` // an estimate
	Values   [][2]string `json:"values"`   // names and texts
}

// distribution is the second event of a profile.
type distribution struct {
	Kind string `json:"kind"` // histogram, all, frequent or sampled
	Bars []bar  `json:"bars"`
}

// bar counts a value, or those from From up to To. A bar of outliers lacks one of the two.
type bar struct {
	From  string `json:"from"`
	To    string `json:"to"`
	Count int64  `json:"count"`
}

// profiler computes the profile of a column, which its queries call x.
type profiler struct {
	*Server
	column
	from     string // a subquery with the column x
	kind     engine.Kind
	number   string // the expression for x as a finite number, or ""
	warnings []string
}

// profile sends the statistics of a column, and then its histogram or its most frequent values.
func (s *Server) profile(ctx context.Context, in profileRequest, out *events) error {
	p, err := s.newProfiler(ctx, in)
	if err != nil {
		return err
	}
	stats, spread, err := p.statistics(ctx)
	if err != nil {
		return err
	}
	out.send("statistics", stats)
	var d distribution
	if b, ok := p.binning(spread); ok && stats.Distinct > allValues {
		d, err = p.histogram(ctx, b)
	} else {
		d, err = p.frequent(ctx, stats)
	}
	if err != nil {
		return err
	}
	out.send("distribution", d)
	out.send("warnings", append([]string{}, slices.Compact(slices.Sorted(slices.Values(p.warnings)))...))
	return nil
}

func (s *Server) newProfiler(ctx context.Context, in profileRequest) (*profiler, error) {
	source := quote(in.Table)
	if in.SQL != "" {
		if !engine.IsQuery(in.SQL) {
			return nil, errors.New("only the result of a query can be profiled, because it runs again")
		}
		source = "(" + in.SQL + "\n)"
	}
	p := &profiler{Server: s}
	return p, s.run(ctx, "SELECT * FROM "+source+" AS s LIMIT 0", func(rows *engine.Rows) error {
		columns := rows.Columns()
		if in.Column < 0 || in.Column >= len(columns) {
			return errors.New("the column does not exist any more")
		}
		names := make([]string, len(columns))
		for i := range names {
			names[i] = fmt.Sprint("c", i)
		}
		p.from = fmt.Sprintf("(SELECT %s AS x FROM %s AS s (%s)) AS p", names[in.Column], source, strings.Join(names, ", "))
		t := columns[in.Column].Type
		p.column, p.kind = columnsOf(rows)[in.Column], rows.Kind(in.Column)
		switch {
		case p.Role == roleTime || p.kind == engine.TimeOfDay:
			p.number = "EPOCH(x)"
		case t == engine.Float && p.kind == engine.NoKind:
			p.number = "CASE WHEN ISFINITE(x) THEN x END"
		case p.kind == engine.Amount:
			p.number = "x + 0"
		case p.Role == roleNumber:
			p.number = "x"
		}
		return nil
	})
}

// query returns all rows of a query with few of them.
func (p *profiler) query(ctx context.Context, text string) (all [][]engine.Value, err error) {
	err = p.run(ctx, text, func(rows *engine.Rows) error {
		all = slices.Collect(rows.All())
		p.warnings = append(p.warnings, warnings(rows)...)
		return nil
	})
	return all, err
}

// spread has the bounds and outer quartiles of numbers. They are NaN if there are none.
type spread struct{ least, q1, q3, most float64 }

// statistics computes what SUMMARIZE does. It has its own query, because a histogram also needs the
// quartiles of times, and no infinities.
func (p *profiler) statistics(ctx context.Context) (statistics, spread, error) {
	items := "COUNT(*), COUNT(x), APPROX_COUNT_DISTINCT(x), MIN(x), MAX(x)"
	if p.number != "" {
		items += strings.ReplaceAll(", MIN(#), QUANTILE(#, 0.25), QUANTILE(#, 0.75), MAX(#)", "#", p.number)
	}
	if p.Role == roleNumber {
		items += strings.ReplaceAll(", MEDIAN(#), AVG(#), STDDEV(#), COUNT(#)", "#", p.number)
	}
	rows, err := p.query(ctx, "SELECT "+items+" FROM "+p.from)
	if err != nil {
		return statistics{}, spread{}, err
	}
	v := rows[0]
	st := statistics{Rows: v[0].Int, Nulls: v[0].Int - v[1].Int, Distinct: min(v[1].Int, v[2].Int), Values: [][2]string{}}
	for _, line := range []struct {
		name          string
		index, digits int // 0 digits: it is a value of the column
	}{
		{"minimum", 3, 0}, {"first quartile", 6, 15}, {"median", 9, 15}, {"third quartile", 7, 15}, {"maximum", 4, 0},
		{"mean", 10, 7}, {"standard deviation", 11, 7},
	} {
		switch {
		case line.digits > 0 && p.Role != roleNumber, !v[line.index].Valid:
		case line.digits > 0:
			st.Values = append(st.Values, [2]string{line.name, plain(number(v[line.index]), line.digits)})
		default:
			st.Values = append(st.Values, [2]string{line.name, shorten(p.text(v[line.index]), labelSize)})
		}
	}
	if p.Role == roleNumber && v[12].Int < v[1].Int {
		st.Values = append(st.Values, [2]string{"not a finite number", fmt.Sprint(v[1].Int - v[12].Int)})
	}
	if p.number == "" {
		return st, spread{}, nil
	}
	return st, spread{number(v[5]), number(v[6]), number(v[7]), number(v[8])}, nil
}

// frequent returns all values in their order if they are few numbers or times, and otherwise the
// most frequent ones. The counts are exact, also if a sample has chosen the values.
func (p *profiler) frequent(ctx context.Context, st statistics) (distribution, error) {
	d := distribution{Kind: "frequent", Bars: []bar{}}
	where := "x IS NOT NULL"
	if st.Distinct > manyValues {
		d.Kind = "sampled"
		where = fmt.Sprintf("x IN (SELECT x FROM %s TABLESAMPLE %s%% WHERE x IS NOT NULL GROUP BY x ORDER BY COUNT(*) DESC LIMIT %d)",
			p.from, plain(100*sampleRows/float64(st.Rows-st.Nulls), 3), topValues)
	}
	order := "n DESC, x"
	if p.number != "" {
		order = "x"
	}
	rows, err := p.query(ctx, fmt.Sprintf(
		"SELECT x, n FROM (SELECT x, COUNT(*) AS n FROM %s WHERE %s GROUP BY x ORDER BY n DESC, x LIMIT %d) AS f ORDER BY %s",
		p.from, where, allValues+1, order))
	if len(rows) > allValues {
		slices.SortStableFunc(rows, func(a, b []engine.Value) int { return b[1].Compare(a[1]) })
		rows = rows[:topValues]
	} else if d.Kind != "sampled" {
		d.Kind = "all"
	}
	for _, row := range rows {
		d.Bars = append(d.Bars, bar{From: shorten(p.text(row[0]), labelSize), Count: row[1].Int})
	}
	return d, err
}
