package source

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/share"
	"github.com/eau2db/eau2/sor"
)

// errRebind makes Bind bind the query again, because a file will have another table.
var errRebind = errors.New("a share needs other rows of a file")

// shares is what a statement has read of the shares of a text file.
type shares struct {
	files  *sor.Input // nil until open is called
	text   *text
	tables []Table   // those of division.read
	lost   []*losses // those of the tables
}

// open opens the text of f, once for the statement.
func (s *shares) open(ctx context.Context, c *Cache, f fileSet) (_ *text, err error) {
	if s.text != nil {
		return s.text, nil
	}
	if s.files == nil {
		if s.files, err = f.open(); err != nil {
			return nil, err
		}
	}
	in, err := c.textOf(ctx, f, s.files)
	if err == nil {
		s.text = in
	}
	return s.text, err
}

// release releases the files and the tables, which were only read.
func (s *shares) release() {
	if s.files != nil {
		_ = s.files.Close()
	}
	for _, t := range s.tables {
		_ = t.Release()
	}
	*s = shares{}
}

// Has reports whether t is the table of one of the files.
func (s *Files) Has(t plan.Table) bool { return s.fileOf(t) != nil }

func (s *Files) fileOf(t plan.Table) *file {
	for _, f := range s.files {
		if f.table != nil && plan.Table(f.table) == t {
			return f
		}
	}
	return nil
}

// Share takes the table t of a file, which a bound plan n reads. It returns a table with the same
// columns that only this node reads, and which of its rows are a share of the file.
func (s *Files) Share(
	ctx context.Context, n plan.Node, t plan.Table, own share.Share,
) (plan.Table, share.Range, error) {
	f := s.fileOf(t)
	if f.unprune() {
		s.rebinds = true
		return nil, share.Range{}, errRebind
	}
	if columns, ok := t.(*sharedColumns); ok {
		columns.share = func() ([]cluster.Member, error) { return nil, errOtherFiles }
	}
	if columnsOf(f.table) != nil {
		return t, own.Of(t.Rows()), nil
	}
	part, rows, err := s.shareOfText(ctx, f, own, neededColumns(n, t))
	s.rebinds = s.rebinds || err == errRebind
	return part, rows, err
}

// unprune makes f stand for all its files, since the filters after a share must not change which
// rows it has. It reports whether f then needs another table.
func (f *file) unprune() bool {
	switch t := f.table.(type) {
	case *pruningTable:
		f.fileSet = t.needed(nil)
	case *summaryTable:
		f.snapshot.planned = true
	default:
		if f.snapshot != nil && f.snapshot.filter != nil {
			f.snapshot.filter, f.snapshot.limit = nil, 0
		} else if f.some == nil {
			return false
		}
		f.some, f.among = nil, nil
	}
	f.replace(nil, nil)
	return true
}

func (s *Files) shareOfText(
	ctx context.Context, f *file, own share.Share, cols []int,
) (_ plan.Table, rows share.Range, _ error) {
	d, err := s.Cache.divisionOf(ctx, f, own.Count)
	if err != nil {
		return nil, rows, err
	}
	if d.layout == nil && d.starts == nil {
		return f.table, own.Of(f.table.Rows()), f.needAllRows()
	}
	counted, isCounted := d.counted.Load(own.Index)
	other := d.differs(f.table)
	if !isCounted && other == "" {
		t, lost, err := d.read(ctx, s.Cache, f, own, cols)
		if err == nil {
			f.shares.tables, f.shares.lost = append(f.shares.tables, t), append(f.shares.lost, lost)
			return t, share.Range{To: t.Rows()}, nil
		} else if !isIrregular(err) {
			return nil, rows, err
		}
	}
	// The other shares may not know of the irregular rows, so this one must keep to its bounds.
	if err := f.needAllRows(); err != nil {
		return nil, rows, err
	}
	if other != "" {
		warning := fmt.Sprintf("%s: column %s is not as in the first rows, so other shares may have other types; %s",
			f.name(), other, wholeAdvice)
		f.found = append(slices.Clip(f.found), warning)
	}
	if isCounted {
		return f.table, counted.(share.Range), nil
	}
	if rows, err = d.countRows(ctx, s.Cache, f, own); err == nil {
		d.counted.Store(own.Index, rows)
	}
	return f.table, rows, err
}

// needAllRows returns errRebind unless this node has all rows of a text file.
func (f *file) needAllRows() error {
	switch f.table.(type) {
	case *sample, partial:
		f.note(sampleUsedUp)
		return errRebind
	}
	return nil
}

// dropDivided drops the provisional tables that n does not read, since it has shares in their
// place.
func (s *Files) dropDivided(n plan.Node) {
	for _, f := range s.files {
		if n == nil || f.shares.tables == nil || !f.provisional() {
			continue
		}
		reads := func(n plan.Node) bool {
			scan, ok := n.(*plan.Scan)
			return ok && scan.Table == plan.Table(f.table)
		}
		if all, _ := plan.CountReaders(n); !slices.ContainsFunc(all, reads) {
			f.replace(nil, nil)
		}
	}
}
