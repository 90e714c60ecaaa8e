package source

import (
	"context"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// sniffBytes is the text from which SNIFF_CSV infers types, unless it is given a sample size.
const sniffBytes = 4 << 20

// sniffed is the table of the first rows of a CSV. Unlike a sample, it is never replaced.
type sniffed struct {
	*cluster.Table
	dialect *readoptions.Dialect
}

// Dialect returns how the file is written, or nil if it is no single CSV.
func (s *sniffed) Dialect() *readoptions.Dialect { return s.dialect }

// sniff reads the beginning of the first of some files.
func (c *Cache) sniff(ctx context.Context, f fileSet) (Table, *losses, error) {
	if paths := sor.Files(f.path); len(paths) > 1 {
		f.some = paths[:1]
	}
	o, from := f.loadOptions(), f.input()
	o.FileColumn, from.Partitions = "", nil
	if stamp, err := sor.StampOf(f.path); err == nil && stamp.Regular && o.Sample == 0 {
		in, err := f.open()
		if err != nil {
			return nil, nil, err
		}
		defer in.Close()
		if head, _ := in.Head(ctx, sniffBytes); head != nil { // reading all of it reports an error
			from.Open = func() (*sor.Input, error) { return head, nil }
		}
	}
	read := func(w *cluster.Writer) (*sor.Report, *cluster.Table, error) { return c.loader.Read(ctx, w, from, o) }
	report, t, err := c.temporary(ctx, nil, c.unique("the first rows of "+f.name()), read)
	if err != nil {
		return nil, nil, err
	}
	return &sniffed{t, report.Dialect}, &losses{report: &sor.Report{Doubts: report.Doubts}}, nil
}
