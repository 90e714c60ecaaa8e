package main

import (
	"context"
	"slices"
	"strings"
)

// eau2First is eau2 without anything in memory: it opens an engine for each statement.
type eau2First struct{ *eau2 }

func (e eau2First) Run(ctx context.Context, text string) error {
	once, err := openEau2(ctx, e.Name(), "")
	if err != nil {
		return err
	}
	defer once.Close()
	return once.Run(ctx, text)
}

// parquet measures queries of Parquet files that are read in place. DuckDB makes them of the
// tables.
func (o options) parquet(ctx context.Context, r *report, title string, queries []query, tables func(context.Context, options) ([]dataset, error)) error {
	all := slices.Clone(queries)
	for i := range all {
		all[i].Name = "parquet_" + all[i].Name
	}
	var e *eau2
	var other *duck
	for _, s := range r.systems {
		switch s := s.(type) {
		case *eau2:
			e = s
		case *duck:
			other = s
		}
	}
	if len(o.chosen(all)) == 0 || e == nil || other == nil {
		return nil
	}
	datasets, err := tables(ctx, o)
	if err != nil {
		return err
	}
	for _, d := range datasets {
		path := strings.TrimSuffix(d.CSV, ".csv") + ".parquet"
		if err := other.writeParquet(ctx, d, path); err != nil {
			return err
		}
		for i := range all {
			all[i].SQL = strings.Replace(all[i].SQL, " "+d.Table+" ", " '"+path+"' ", 1)
		}
	}
	defer func(systems []system) { r.systems = systems }(r.systems)
	r.systems = []system{eau2First{e}, other}
	if err := o.queries(ctx, r, title+", read for the first time", all); err != nil {
		return err
	}
	r.systems = []system{e, other}
	return o.queries(ctx, r, title+", read again", all)
}

// writeParquet makes the file at path, unless it exists.
func (d *duck) writeParquet(ctx context.Context, data dataset, path string) error {
	if exists(path) {
		return nil
	}
	data.Table = "copied"
	if err := d.Load(ctx, data); err != nil {
		return err
	}
	if err := d.Run(ctx, "COPY copied TO '"+path+"'"); err != nil {
		return err
	}
	return d.Drop(ctx, data.Table)
}
