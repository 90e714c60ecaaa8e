package source

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/plan/share"
	"github.com/eau2db/eau2/sor"
)

// probeFiles sets d.starts if there are enough files, and their beginnings are like the first rows.
func (d *division) probeFiles(ctx context.Context, c *Cache, f fileSet) error {
	paths := sor.Files(f.path)
	if len(paths) < d.count {
		return nil
	}
	f.some, f.among = []string{}, paths
	heads, _, err := c.text(ctx, f, nil)
	if err != nil {
		return err
	}
	defer heads.Release()
	if d.differs(heads) != "" {
		return nil
	}
	starts, before := []int{0}, int64(0)
	for i, path := range paths { // a file belongs to the share that has its middle
		stamp, err := sor.StampOf(path)
		if err != nil {
			return err
		}
		for len(starts) < d.count && before+stamp.Size()/2 >= d.start(len(starts)) {
			starts = append(starts, i)
		}
		before += stamp.Size()
	}
	for len(starts) <= d.count {
		starts = append(starts, len(paths))
	}
	d.starts = starts
	return nil
}

// start returns the byte of all files at which a share should begin.
func (d *division) start(index int) int64 {
	return share.Share{Index: index, Count: d.count}.Of(d.stamp.Size()).From
}

// readFiles is read for a share of whole files.
func (d *division) readFiles(ctx context.Context, c *Cache, f *file, own share.Share) (Table, *losses, error) {
	set := f.fileSet
	paths := sor.Files(f.path)
	set.some, set.all = paths[d.starts[own.Index]:d.starts[own.Index+1]], len(paths)
	if len(set.some) == 0 {
		return &textTable{fileSet: set, fields: d.fields, kinds: d.kinds}, nil, nil
	}
	t, lost, err := c.text(ctx, set, nil)
	if err == nil && d.differs(t) != "" {
		_ = t.Release() // releasing a table that was only read loses nothing
		return nil, nil, errIrregular
	}
	return t, lost, err
}

// countFileRows is countRows for a share of whole files.
func (d *division) countFileRows(ctx context.Context, c *Cache, f *file, own share.Share) (share.Range, error) {
	var rows [2]int64
	for i, files := range d.starts[own.Index:][:2] {
		if files == 0 {
			continue
		}
		set := f.fileSet
		set.some = sor.Files(f.path)[:files]
		t, _, err := c.text(ctx, set, nil)
		if err != nil {
			return share.Range{}, err
		}
		rows[i] = t.Rows()
		_ = t.Release() // see readFiles
	}
	return share.Range{From: rows[0], To: rows[1]}, nil
}
