package webui

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/profile"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

// maxBins is about the number of bins that a histogram has at most, besides those for outliers.
const maxBins = 40

type profileRequest struct {
	Table  string // the table to profile, unless SQL is set
	SQL    string // a query
	Column int
}

// profile sends the statistics of a column, and then its histogram or its most frequent values.
func (s *Server) profile(ctx context.Context, in profileRequest, out *events) error {
	source := sqltext.QuoteName(names.Absolute(in.Table))
	if in.SQL != "" {
		if !engine.IsQuery(in.SQL) {
			return errors.New("only the result of a query can be profiled, because it runs again")
		}
		source = "(" + in.SQL + "\n)"
	}
	notes := []string{}
	if s.o.Shell.Volatile(in.SQL) {
		notes = append(notes, "the query has other rows each time it runs, so this is not the profile of those in the grid; "+
			"CREATE TABLE … AS keeps one result")
	}
	p, err := profile.New(ctx, func(ctx context.Context, query string, read func(profile.Rows)) error {
		return s.run(ctx, query, func(rows *engine.Rows) error {
			read(shownRows{rows})
			notes = append(notes, warnings(rows)...)
			return nil
		})
	}, source, in.Column)
	if err != nil {
		return err
	}
	statistics, err := p.Statistics(ctx)
	if err != nil {
		return err
	}
	out.send("statistics", statistics)
	distribution, err := p.Distribution(ctx, statistics, maxBins)
	if err != nil {
		return err
	}
	out.send("distribution", distribution)
	slices.Sort(notes)
	out.send("warnings", slices.Compact(notes))
	return nil
}
