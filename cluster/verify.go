package cluster

import (
	"errors"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/task"
)

// A value is checked when it is first read, and then trusted. But files get damaged later, too, and
// nobody may read them for a year. So a node of a cluster reads all its tables again and again,
// slowly. It copies damaged ones from other nodes.

const (
	verifyRate = 16 << 20 // bytes in a second
	// verifyPause is the least time from one reading of all tables to the next.
	verifyPause = 5 * time.Minute
)

// verify reads all tables until r.ctx ends.
func (r *repairer) verify() {
	for r.ctx.Err() == nil {
		next := time.Now().Add(verifyPause)
		for _, e := range r.node.entries() {
			if e.hasValues() {
				_ = task.Run(func() error { return r.verifyTable(e.ID) }) // else it is gone, or the repairer finds out
			}
		}
		r.wait(nil, nil, max(0, time.Until(next)))
	}
}

func (r *repairer) verifyTable(id string) error {
	t, err := r.node.TableOf(r.ctx, id)
	if err != nil {
		return err
	}
	defer t.Release()
	v, ok := t.content.values.(*directoryValues)
	if !ok {
		return nil
	}
	err = v.verify(func(bytes int64) error {
		r.wait(nil, nil, time.Duration(bytes)*time.Second/verifyRate)
		return r.ctx.Err()
	})
	if errors.Is(err, ErrCorrupt) && t.content.damageOf() == nil { // otherwise the table may be new by now
		t.stored.spoiled(err) // it may have other chunks by now
	}
	return err
}

// verify checks every byte of the packs. It calls read after each value, and ends if that returns
// an error. It returns the first damage, after which no reader gets a damaged value any more.
func (v *directoryValues) verify(read func(bytes int64) error) error {
	for _, p := range v.packs {
		err := p.verify(read)
		if errors.Is(err, ErrCorrupt) {
			v.doubt()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// verify is directoryValues.verify for one pack. If p is a copy, it checks the file.
func (p *pack) verify(read func(bytes int64) error) error {
	check := func(name string, at location) error {
		_, which, _ := parsePart(name) // as when the pack was opened
		err := at.read(func(b []byte) error {
			_, err := column.ReadFrame(b, which.frame())
			return err
		})
		if err != nil {
			return err
		}
		return read(at.size)
	}
	if p.copyOf == nil {
		return p.readIndex(check)
	}
	file, err := openPack(p.copyOf, p.file, check)
	if err != nil {
		return err
	}
	return file.close()
}
