package profile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/sqltext"
)

// A profile lists topValues frequent values, or all values if there are up to allValues. Among more
// than manyValues distinct ones, it looks for them in a sample of about sampleRows rows. It
// shortens values to labelSize bytes.
const (
	topValues  = 10
	allValues  = 16
	manyValues = 500_000
	sampleRows = 100_000
	labelSize  = 200
)

// Runner runs a query, lets read have its rows, and closes them. Their warnings are its concern.
type Runner func(ctx context.Context, query string, read func(Rows)) error

// Statistics has about what SUMMARIZE says of a column.
type Statistics struct {
	Rows     int64       `json:"rows"`
	Nulls    int64       `json:"nulls"`
	Distinct int64       `json:"distinct"` // an estimate
	Values   [][2]string `json:"values"`   // names and texts

	least, q1, q3, most float64 // extremes and quartiles; NaN if the values are not numeric
}

// Distribution counts values that are not NULL. Its Kind is one of these:
//
//	histogram  all finite numbers or times, in ranges
//	all        all values
//	frequent   the most frequent values
//	sampled    the most frequent values of a sample, counted in all rows
type Distribution struct {
	Kind string `json:"kind"`
	Bars []Bar  `json:"bars"`
}

// Bar counts the value From, or in a histogram those from From to below To. A bar of outliers lacks
// one of the two.
type Bar struct {
	From  string `json:"from"`
	To    string `json:"to"`
	Count int64  `json:"count"`
}

// Profiler computes the profile of a column. Its queries say {x} for the column, and {from} for a
// subquery that has it. They use its real name, so that warnings do, and so need ordinals for
// their own columns.
type Profiler struct {
	run    Runner
	fill   *strings.Replacer
	role   Role
	kind   engine.Kind
	text   func(engine.Value) string
	number string // the expression for the column as a finite number, or ""
}

// New returns the profiler of a column of source, which is SQL: the quoted name of a table, or a
// query in parentheses. The column is given by its index, since the names of a result may repeat.
func New(ctx context.Context, run Runner, source string, index int) (*Profiler, error) {
	var p *Profiler
	err := run(ctx, "SELECT * FROM "+source+" AS s LIMIT 0", func(rows Rows) {
		names := make([]string, len(rows.Columns()))
		if index < 0 || index >= len(names) {
			return
		}
		for i := range names {
			names[i] = fmt.Sprint("c", i)
		}
		c := ColumnOf(rows, index)
		p = &Profiler{run: run, role: c.Role, kind: rows.Kind(index), text: Formatter(c.Type)}
		x := sqltext.QuoteName(cmp.Or(c.Name, "x"))
		p.fill = strings.NewReplacer("{x}", x,
			"{from}", fmt.Sprintf("(SELECT %s AS %s FROM %s AS s (%s)) AS p", names[index], x, source, strings.Join(names, ", ")))
		switch {
		case c.Role == RoleTime || p.kind == engine.TimeOfDay:
			p.number = "EPOCH({x})"
		case rows.Columns()[index].Type == engine.Float && p.kind == engine.NoKind:
			p.number = "CASE WHEN ISFINITE({x}) THEN {x} END"
		case p.kind == engine.Amount:
			p.number = "{x} + 0"
		case c.Role == RoleNumber:
			p.number = "{x}"
		}
	})
	if err == nil && p == nil {
		err = errors.New("the column does not exist any more")
	}
	return p, err
}

// query returns all rows of a query with few of them.
func (p *Profiler) query(ctx context.Context, text string) (all [][]engine.Value, err error) {
	err = p.run(ctx, p.fill.Replace(text), func(rows Rows) {
		for rows.Next() {
			row := make([]engine.Value, len(rows.Columns()))
			for i := range row {
				row[i] = rows.Value(i)
			}
			all = append(all, row)
		}
	})
	return all, err
}

// Statistics reads all rows once. It does not use SUMMARIZE, because a histogram also needs the
// quartiles of times, and no infinities.
func (p *Profiler) Statistics(ctx context.Context) (Statistics, error) {
	// The aggregates by their indexes. Those with # are only for numbers, and some also for times.
	// Calls of QUANTILE share their values, which MEDIAN would collect again.
	const rows, count, distinct, minimum, maximum, finite, least, q1, q3, most, median, mean, deviation = 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12
	items := "COUNT(*), COUNT({x}), APPROX_COUNT_DISTINCT({x}), MIN({x}), MAX({x})"
	if p.number != "" {
		items += ", COUNT(#), MIN(#), QUANTILE(#, 0.25), QUANTILE(#, 0.75), MAX(#)"
	}
	if p.kind == engine.Amount {
		items += ", QUANTILE(#, 0.5), AVG({x}), STDDEV(#)" // warns of different currencies
	} else if p.role == RoleNumber {
		items += ", QUANTILE(#, 0.5), AVG(#), STDDEV(#)"
	}
	result, err := p.query(ctx, "SELECT "+strings.ReplaceAll(items, "#", p.number)+" FROM {from}")
	if err != nil {
		return Statistics{}, err
	}
	var v [deviation + 1]engine.Value
	copy(v[:], result[0])
	st := Statistics{
		Rows: v[rows].Int, Nulls: v[rows].Int - v[count].Int, Distinct: min(v[count].Int, v[distinct].Int), Values: [][2]string{},
		least: Number(v[least]), q1: Number(v[q1]), q3: Number(v[q3]), most: Number(v[most]),
	}
	for _, line := range []struct {
		name          string
		index, digits int // 0 digits: it is a value of the column
	}{
		{"minimum", minimum, 0}, {"first quartile", q1, 10}, {"median", median, 10}, {"third quartile", q3, 10},
		{"maximum", maximum, 0}, {"mean", mean, 7}, {"standard deviation", deviation, 7},
	} {
		if value := v[line.index]; value.Valid && line.digits == 0 {
			st.Values = append(st.Values, [2]string{line.name, p.label(value)})
		} else if value.Valid && p.role == RoleNumber {
			st.Values = append(st.Values, [2]string{line.name, plain(Number(value), line.digits)})
		}
	}
	if p.number != "" && v[finite].Int < v[count].Int {
		st.Values = append(st.Values, [2]string{"not finite", fmt.Sprint(v[count].Int - v[finite].Int)})
	}
	return st, nil
}

// Distribution returns a histogram with up to about maxBins bins if the column has many numbers or
// times, and otherwise counts its values.
func (p *Profiler) Distribution(ctx context.Context, st Statistics, maxBins int) (Distribution, error) {
	if b, ok := p.binning(st, float64(maxBins)); ok && st.Distinct > allValues {
		return p.histogram(ctx, b)
	}
	return p.frequent(ctx, st)
}

// frequent returns all values in their order if they are few numbers or times, and otherwise the
// most frequent ones.
func (p *Profiler) frequent(ctx context.Context, st Statistics) (Distribution, error) {
	d := Distribution{Kind: "frequent", Bars: []Bar{}}
	where := "{x} IS NOT NULL"
	if st.Distinct > manyValues {
		d.Kind = "sampled"
		where = fmt.Sprintf("{x} IN (SELECT {x} FROM {from} TABLESAMPLE %s%% WHERE {x} IS NOT NULL GROUP BY 1 ORDER BY COUNT(*) DESC LIMIT %d)",
			plain(100*sampleRows/float64(st.Rows-st.Nulls), 3), topValues)
	}
	order := "n DESC, x"
	if p.number != "" {
		order = "x"
	}
	rows, err := p.query(ctx, fmt.Sprintf(
		"SELECT x, n FROM (SELECT {x}, COUNT(*) FROM {from} WHERE %s GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT %d) AS f (x, n) ORDER BY %s",
		where, allValues+1, order))
	if len(rows) > allValues || d.Kind == "sampled" {
		sorting.Stable(rows, func(a, b []engine.Value) int { return b[1].Compare(a[1]) })
		rows = rows[:min(len(rows), topValues)]
	} else {
		d.Kind = "all"
	}
	for _, row := range rows {
		d.Bars = append(d.Bars, Bar{From: p.label(row[0]), Count: row[1].Int})
	}
	return d, err
}

// label returns the text of a value, in quotes if it would look like another value or like none.
func (p *Profiler) label(v engine.Value) string {
	text := p.text(v)
	if text == "" || text == "NULL" || text != strings.TrimSpace(text) {
		return "'" + Shorten(text, labelSize) + "'"
	}
	return Shorten(text, labelSize)
}
