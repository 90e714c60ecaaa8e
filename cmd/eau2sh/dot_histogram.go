package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
)

// histogramBars is the most bars for values or ranges. Those for NULL and other values are added.
const histogramBars = 18

// dotHistogram draws how the values of a column are distributed: many numbers or times by ranges,
// and all else by value.
func (sh *shell) dotHistogram(ctx context.Context, args string) error {
	all, err := words(args)
	if err != nil || len(all) != 2 {
		return errors.New(".histogram takes a table or a 'file', and a column: .histogram trips fare")
	}
	from, x := quoteName(strings.Trim(all[0], "`")), quoteName(strings.Trim(all[1], "`"))
	if args[0] == '\'' || args[0] != '"' && strings.ContainsAny(all[0], "./") {
		from = quoteString(expandHome(all[0], sh.env.getenv))
	}
	ctx, cancel := sh.withTimeout(ctx)
	defer cancel()
	bars, err := sh.histogram(ctx, from, x)
	if e := (*engine.Error)(nil); errors.As(err, &e) && e.Line > 0 { // the user has not written the statement
		return errors.New(strings.TrimSpace(e.Msg + "\n" + e.Hint))
	} else if err != nil {
		return causeOf(ctx, err)
	}
	if sh.drawsTable() || sh.settings.mode == nil && sh.once == "" && !sh.output.file {
		defer func(m *outputMode) { sh.settings.mode = m }(sh.settings.mode)
		m := mustMode("chart bar")
		sh.settings.mode = &m
	}
	return sh.showList(ctx, bars)
}

// histogram returns the bars for column x of a table, both as SQL writes them.
func (sh *shell) histogram(ctx context.Context, from, x string) (*list, error) {
	probe, err := sh.session.Query(ctx, fmt.Sprintf("SELECT %s FROM %s LIMIT 0", x, from))
	if err != nil {
		return nil, err
	}
	storage, kind := probe.Columns()[0].Type, probe.Kind(0)
	probe.Close()
	place, order := "NULL", "2 DESC, 1" // place is x as a number
	switch {
	case kind.IsTime():
		place, order = fmt.Sprintf("CASE WHEN ISFINITE(%s) THEN EPOCH(%[1]s) END", x), "1"
	case isNumber(storage), kind == engine.Amount:
		place, order = x, "1"
	}
	found, err := sh.fetch(ctx, "SELECT COUNT(*), COUNT(%s), APPROX_COUNT_DISTINCT(%s), MIN(%[2]s), MAX(%[2]s) FROM %s", x, place, from)
	if err != nil {
		return nil, err
	}
	rows, others, distinct := found[0][0].Int, found[0][1].Int, found[0][2].Int
	nulls, least, most := rows-others, number(found[0][3]), number(found[0][4])
	bars := newList("value STRING", "count INT")
	if distinct <= histogramBars || least == most {
		found, err = sh.fetch(ctx, "SELECT %s, COUNT(*) FROM %s WHERE %[1]s IS NOT NULL GROUP BY 1 ORDER BY %[3]s LIMIT %d", x, from, order, histogramBars)
		for _, row := range found {
			bars.add(stringOf(cmp.Or(row[0].String(), "''")), row[1])
		}
	} else if kind.IsTime() {
		bars.rows, err = sh.countBins(ctx, from, place, timeBins(least, most))
	} else {
		bars.rows, err = sh.countBins(ctx, from, place, numberBins(least, most, storage == engine.Int))
	}
	for _, bar := range bars.rows {
		others -= bar[1].Int
	}
	if others > 0 {
		bars.add(stringOf("(others)"), intOf(others))
	}
	if nulls > 0 {
		bars.add(engine.NullValue(engine.String), intOf(nulls))
	}
	return bars, err
}

// countBins returns the label and the count of each bin, also of the empty ones.
func (sh *shell) countBins(ctx context.Context, from, place string, bins []bin) (bars [][]engine.Value, err error) {
	cases := "" // comparisons, because a division would misplace 0.3 among tenths
	for i, b := range bins {
		cases += fmt.Sprintf(" WHEN x < %v THEN %d", b.end, i)
		bars = append(bars, []engine.Value{stringOf(b.label), intOf(0)})
	}
	found, err := sh.fetch(ctx, "SELECT CASE%s ELSE %d END, COUNT(*) FROM (SELECT %s AS x FROM %s) AS t WHERE x IS NOT NULL GROUP BY 1",
		cases, len(bins)-1, place, from)
	for _, row := range found {
		bars[row[0].Int][1] = row[1]
	}
	return bars, err
}

// fetch returns all rows of a small result.
func (sh *shell) fetch(ctx context.Context, format string, args ...any) ([][]engine.Value, error) {
	bar := sh.newProgressBar()
	defer bar.close()
	rows, err := sh.session.Query(sh.session.WithProgress(ctx, bar.update), fmt.Sprintf(format, args...))
	if err != nil {
		return nil, err
	}
	var all [][]engine.Value
	for rows.Next() {
		all = append(all, valuesOf(rows))
	}
	return all, rows.Close()
}

// bin is a range of numbers: from the end of the bin before it, up to but without its own end.
type bin struct {
	label string
	end   float64
}

// numberBins returns bins from least to most whose width is 1, 2 or 5 times a power of ten.
func numberBins(least, most float64, whole bool) (bins []bin) {
	need := max(most/(histogramBars-1)-least/(histogramBars-1), max(-least, most)*1e-14, 1e-300)
	power := math.Floor(math.Log10(need))
	step := math.Pow(10, power)
	for _, factor := range []float64{1, 2, 5, 10} {
		if step*factor >= need {
			step *= factor
			break
		}
	}
	edge := func(i float64) float64 { // without the errors of binary fractions
		n, _ := strconv.ParseFloat(strconv.FormatFloat(i*step, 'g', 15, 64), 64)
		return max(-math.MaxFloat64, min(n, math.MaxFloat64))
	}
	text := func(n float64) string {
		if size := math.Abs(n); size >= 1e15 || size < 1e-6 {
			return fmt.Sprint(n)
		}
		return strconv.FormatFloat(n, 'f', -1, 64)
	}
	for i := math.Floor(least / step); len(bins) <= histogramBars && edge(i) <= most; i++ {
		label := text(edge(i)) + " to <" + text(edge(i+1))
		if whole && step > 1 && max(-least, most) < 1e15 {
			label = text(edge(i)) + " to " + text(edge(i+1)-1)
		}
		bins = append(bins, bin{label, edge(i + 1)})
	}
	return bins
}

// timeBins returns bins between two times in seconds, of a length that calendars and clocks have.
// A label is the beginning of its bin.
func timeBins(least, most float64) (bins []bin) {
	const minute, hour, day = 60, 3600, 86400
	need, first := (most-least)/(histogramBars-1), time.Unix(int64(math.Floor(least)), 0).UTC()
	for _, step := range []time.Duration{1, 5, 15, minute, 5 * minute, 15 * minute, hour, 3 * hour, 6 * hour, day, 2 * day, 7 * day} {
		if float64(step) < need {
			continue
		}
		layout, length := time.DateTime, step*time.Second
		if step >= day {
			layout = time.DateOnly
		}
		for t := first.Truncate(length); float64(t.Unix()) <= most; t = t.Add(length) {
			bins = append(bins, bin{t.Format(layout), float64(t.Add(length).Unix())})
		}
		return bins
	}
	months, layout := 12*int(math.Ceil(need/(365*day))), "2006"
	for _, n := range []int{6, 3, 1} {
		if need <= float64(n*30*day) {
			months, layout = n, "2006-01"
		}
	}
	start := time.Date(first.Year(), time.Month(1+(int(first.Month())-1)/months*months), 1, 0, 0, 0, 0, time.UTC)
	for t := start; float64(t.Unix()) <= most; t = t.AddDate(0, months, 0) {
		bins = append(bins, bin{t.Format(layout), float64(t.AddDate(0, months, 0).Unix())})
	}
	return bins
}
