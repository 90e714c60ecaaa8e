package main

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/profile"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// A histogram has up to about histogramBins ranges. One whose label would be longer than longLabel
// is named by its beginning.
const (
	histogramBins = 24
	longLabel     = 26
)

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
	bars, err := sh.histogram(ctx, "(SELECT "+x+" FROM "+from+")")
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

// histogram returns the bars for the column of a subquery.
func (sh *shell) histogram(ctx context.Context, source string) (*list, error) {
	var warnings []string
	p, err := profile.New(ctx, func(ctx context.Context, query string, read func(profile.Rows)) error {
		bar := sh.newProgressBar()
		defer bar.close()
		rows, err := sh.session.Query(sh.session.WithProgress(ctx, bar.update), query)
		if err != nil {
			return err
		}
		read(rows)
		err = rows.Close()
		warnings = append(warnings, rows.Warnings()...)
		return err
	}, source, 0)
	if err != nil {
		return nil, err
	}
	st, err := p.Statistics(ctx)
	if err != nil {
		return nil, err
	}
	d, err := p.Distribution(ctx, st, histogramBins)
	sh.warn(slices.Compact(slices.Sorted(slices.Values(warnings))))
	if d.Kind == "sampled" {
		sh.note("these are the most frequent values of a sample; the counts are of all rows")
	}
	bars, others := newList("value STRING", "count INT"), st.Rows-st.Nulls
	for _, b := range d.Bars {
		label := b.From + " to <" + b.To
		switch {
		case d.Kind != "histogram":
			label = b.From
		case b.From == "":
			label = "<" + b.To
		case b.To == "":
			label = ">=" + b.From
		case len(label) > longLabel:
			label = b.From
		}
		bars.add(stringOf(label), intOf(b.Count))
		others -= b.Count
	}
	if others > 0 && err == nil { // a bar for the other values would dwarf the rest
		sh.note("other values are in " + thousands(others) + " of " + thousands(st.Rows) + " rows")
	}
	if st.Nulls > 0 {
		bars.add(engine.NullValue(engine.String), intOf(st.Nulls))
	}
	return bars, err
}

// callsHistogramTable reports whether e is about a table function HISTOGRAM, which eau2 lacks.
func callsHistogramTable(e *engine.Error) bool {
	if e.SQLState() != sqlstate.UndefinedFunction || e.Pos < 0 || e.Pos > len(e.Statement) {
		return false
	}
	before := strings.ToUpper(strings.TrimSpace(e.Statement[:e.Pos]))
	name, _, _ := strings.Cut(e.Statement[e.Pos:], "(")
	inFrom := strings.HasSuffix(before, "FROM") || strings.HasSuffix(before, "JOIN")
	return inFrom && strings.EqualFold(strings.TrimSpace(name), "histogram")
}
