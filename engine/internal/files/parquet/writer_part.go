package parquet

import (
	"errors"
	"slices"
)

// Part describes row groups that a Writer has written for the file of another one, which has the
// same columns.
type Part struct {
	Groups  [][]byte // the RowGroups, with offsets as if the part were the first of its file
	NotJSON []int    // the leaves that have a value that is not JSON
}

// BeginPart makes w write only pages. Call it before Write, and call EndPart in place of Close.
func (w *Writer) BeginPart() { w.at = int64(len(magic)) }

// EndPart writes the rest of the rows.
func (w *Writer) EndPart() (p Part, _ error) {
	defer w.Abort()
	if err := w.flush(); err != nil {
		return p, err
	}
	for i := range w.groups {
		t := &thriftWriter{}
		t.rowGroup(&w.groups[i], w.leaves)
		p.Groups = append(p.Groups, t.b)
	}
	for i := range w.leaves {
		if !w.json[i] {
			p.NotJSON = append(p.NotJSON, i)
		}
	}
	return p, nil
}

// WriteMagic begins a file that gets parts in place of rows.
func (w *Writer) WriteMagic() error { return w.write(nil) }

var errBadPart = errors.New("the row groups do not fit the file")

// AddPart notes a part, whose size bytes the caller has appended to the file.
func (w *Writer) AddPart(p Part, size int64) error {
	shift := w.at - int64(len(magic))
	w.at += size
	for _, b := range p.Groups {
		t := &thrift{b: b}
		g := t.rowGroup(nil)
		if t.bad || len(g.columns) != len(w.leaves) || len(w.groups) >= maxChunks {
			return errBadPart
		}
		for i := range g.columns {
			c := &g.columns[i]
			c.data, size = c.data+shift, size-c.size
			if c.dict > 0 {
				c.dict += shift
			} else {
				c.dict = -1
			}
		}
		w.groups, w.rows = append(w.groups, g), w.rows+g.rows
	}
	for leaf, isJSON := range w.json {
		w.json[leaf] = isJSON && !slices.Contains(p.NotJSON, leaf)
	}
	if size != 0 {
		return errBadPart
	}
	return nil
}
