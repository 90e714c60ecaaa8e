// Package profile describes the values of a column with a few queries: their statistics, and their
// histogram or most frequent values. The page of --web and the command .histogram show them.
//
//	p, err := profile.New(ctx, run, "trips", 3)
//	statistics, err := p.Statistics(ctx)
//	distribution, err := p.Distribution(ctx, statistics, 40)
//
// All counts are exact, except that of distinct values. Memory does not grow with the rows, except
// in the engine, for quartiles and groups.
package profile
