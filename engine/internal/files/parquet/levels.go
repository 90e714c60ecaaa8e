package parquet

import (
	"context"
	"sort"
)

// levelBlock is the number of levels between two levelMarks.
const levelBlock = 1 << 16

// levelMark has the rows that begin, and the values that are not NULL, before a level of a page.
type levelMark struct{ rows, values int }

// unreadLevels has the levels of a page that were not read yet, and its encoded values.
type unreadLevels struct {
	reps, defs hybrid
	data       []byte
}

// pageRows is a part of a page.
type pageRows struct {
	reps, defs []uint32
	data       []byte // the encoded values of the whole page
	skip       int    // the number of values before the part
}

// pages calls f for each page with rows from lo to hi: with its encoded values, the levels of these
// rows, and the number of values before them. It stays on a page that has later rows.
func (r *reader) pages(
	ctx context.Context, lo, hi int, f func(h pageHeader, data []byte, reps, defs []uint32, skip int) error,
) error {
	// Only the next row or the end of the values shows where a row ends.
	for r.row < hi || r.node.rep > 0 && r.left > 0 {
		h, err := r.nextFrom(ctx, lo)
		if err != nil {
			return err
		}
		rows, _ := r.file.begun.Load(h.at)
		if r.node.rep == 0 {
			rows = h.values
		}
		if rows == nil || r.row+rows.(int) > lo {
			var p pageRows
			if p, rows, err = r.readRows(ctx, h, lo-r.row, hi-r.row); err != nil {
				return err
			}
			r.file.begun.Store(h.at, rows)
			if len(p.defs) > 0 {
				err = f(h, p.data, p.reps, p.defs, p.skip)
			}
			if err != nil || hi-r.row < rows.(int) {
				r.at = h.at
				return err
			}
		}
		r.passPage(h, rows.(int))
	}
	return nil
}

// readRows returns the part of a page with the rows lo to hi, counted from the first that begins in
// it, and the number of those that do. Of a large page it unpacks only the levels around them.
func (r *reader) readRows(ctx context.Context, h pageHeader, lo, hi int) (p pageRows, rows int, err error) {
	var page unreadLevels
	var before levelMark
	n, rows := h.values, -1
	if r.limited == nil || h.values <= 4*levelBlock {
		page, err = r.openLevels(ctx, h)
	} else {
		var marks []levelMark
		if marks, page, err = r.markLevels(ctx, h); err != nil {
			return p, 0, err
		}
		blockOf := func(row int) int {
			return sort.Search(len(marks)-2, func(i int) bool { return marks[i+1].rows > row })
		}
		first := blockOf(lo) * levelBlock
		before, rows = marks[first/levelBlock], marks[len(marks)-1].rows
		n = min((blockOf(hi)+1)*levelBlock, h.values) - first
		page.reps.skip(first) // markLevels has read them, if there are any
		page.defs.skip(first)
	}
	if err != nil {
		return p, 0, err
	}
	reps, defs, err := r.readLevels(&page, n)
	if err != nil {
		return p, 0, err
	}
	begun := countOf(reps, 0)
	if rows < 0 {
		rows = begun
	}
	from, to := startOf(reps, lo-before.rows, begun), startOf(reps, hi-before.rows, begun)
	skip := before.values + countOf(defs[:from], uint32(r.node.def))
	return pageRows{reps[from:to], defs[from:to], page.data, skip}, rows, nil
}

// markLevels is openLevels, and also returns a mark before each block of levels, and at the end.
func (r *reader) markLevels(ctx context.Context, h pageHeader) ([]levelMark, unreadLevels, error) {
	page, err := r.openLevels(ctx, h)
	if err != nil {
		return nil, page, err
	}
	if known, ok := r.file.marks.Load(h.at); ok {
		return known.([]levelMark), page, nil
	}
	marks, rest := []levelMark{{}}, page
	for left := h.values; left > 0; left -= levelBlock {
		reps, defs, err := r.readLevels(&rest, min(left, levelBlock))
		if err != nil {
			return nil, page, err
		}
		last := marks[len(marks)-1]
		marks = append(marks, levelMark{last.rows + countOf(reps, 0), last.values + countOf(defs, uint32(r.node.def))})
	}
	r.file.marks.Store(h.at, marks)
	return marks, page, nil
}

// openLevels holds a page, and finds its levels.
func (r *reader) openLevels(ctx context.Context, h pageHeader) (p unreadLevels, err error) {
	if p.data, err = r.hold(ctx, h); err != nil {
		return p, err
	}
	if p.reps, p.data, err = levels(h, p.data, h.reps, r.node.rep); err != nil {
		return p, err
	}
	p.defs, p.data, err = levels(h, p.data, h.defs, r.node.def)
	return p, err
}

// readLevels returns the next n levels of a page.
func (r *reader) readLevels(p *unreadLevels, n int) (reps, defs []uint32, err error) {
	r.levels = resize(r.levels[:0], 2*n)
	for i, encoded := range []*hybrid{&p.reps, &p.defs} {
		all := r.levels[i*n:][:n]
		if encoded.width == 0 {
			clear(all)
		} else if !encoded.read(all) {
			return nil, nil, damaged("a page has too few levels")
		}
	}
	return r.levels[:n], r.levels[n:], nil
}

func countOf(levels []uint32, level uint32) (n int) {
	for _, l := range levels {
		n += int(one(l == level))
	}
	return n
}

// startOf returns the index of the repetition level that begins a row of those that a page begins.
func startOf(reps []uint32, row, rows int) (i int) {
	if row >= rows {
		return len(reps)
	}
	for ; row >= 0; i++ {
		row -= int(one(reps[i] == 0))
	}
	return max(i-1, 0)
}
