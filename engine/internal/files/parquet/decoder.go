package parquet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/times"
)

// Decoder decodes one column after another, of any files, into memory that it reuses. It remembers
// its place in a row group, so the next chunk of a column continues there. Only one goroutine may
// use it at a time.
type Decoder struct {
	// Shared, if not nil, gives codes to the strings of small dictionaries, and with ShareAll to all
	// strings. The Dict of such an array is left to the caller.
	Shared   *column.DictBuilder
	ShareAll bool
	// KeepsUUIDs lets Decode return the layout column.UUIDs, unless ShareAll is set.
	KeepsUUIDs bool
	// InRanges says that the rows for Decode lie in one of the ascending ranges of a chunk. The
	// pages are then kept for the next. It is slow for a column whose Size is Whole.
	InRanges bool
	// Intervals, if not nil, is shared by the Decoders of one goroutine.
	Intervals *Intervals
	// Sieve and Rows are memory for a caller that leaves out deleted rows.
	Sieve column.Sieve
	Rows  []int32

	reader
	place    place
	own      *column.Dict // dict as a column.Dict; may be nil
	mapping  []uint32     // the code in Shared of each string of dict; may be empty
	ownTried bool
	guesses  bool // the end of a page may be left compressed

	// The rows so far. Those that are not NULL have the values below, and then the codes.
	n      int
	plain  bool // some rows are not dictionary-encoded
	ints   []int64
	floats []float64
	off    []int32
	text   []byte
	lost   loss.NonFinite

	narrow, valid []uint64  // memory of the array
	levelRuns     levelRuns // memory of a nestedReader
}

// place says what a Decoder reads.
type place struct {
	file       *File
	col, group int
	numbers    times.Unit
	shareAll   bool
	shared     *column.DictBuilder
}

var decoders = sync.Pool{New: func() any { return new(Decoder) }}

// NewDecoder returns a Decoder, which the caller must close.
func NewDecoder() *Decoder { return decoders.Get().(*Decoder) }

// Close gives the memory of d, and that of its last array, to a later Decoder.
func (d *Decoder) Close() {
	d.close()
	d.Shared, d.ShareAll, d.place, d.file, d.own = nil, false, place{}, nil, nil
	d.KeepsUUIDs, d.InRanges, d.Intervals, d.limited, d.blocks.index = false, false, nil, nil, nil
	decoders.Put(d)
}

// Kept returns the bytes of the page and the dictionary that d keeps for the next chunk.
func (d *Decoder) Kept() int64 {
	v := &d.dict
	bytes := cap(d.dictPage) + 8*(cap(v.own)+cap(v.floats)+cap(v.start)) + 4*cap(d.mapping)
	bytes += cap(d.blocks.head) + cap(d.blocks.tail)
	if d.own != nil {
		bytes += len(d.dictPage)
	}
	if d.held != nil {
		bytes += d.heldBytes
	}
	return int64(bytes)
}

// Forget frees what Kept counts. The last array stays valid.
func (d *Decoder) Forget() {
	d.close()
	if page := d.dictPage; page != nil {
		dictPages.Put(&page)
	}
	d.blocks = pagePlace{}
	d.place, d.dict, d.dictPage, d.own, d.mapping = place{}, values{}, nil, nil, nil
}

// Decode returns a column of a chunk, or only some rows of it, which ascend. It returns all lengths
// of lists. The array is valid until the next use of d if it is Reused. Times whose ChunkStats have
// Times are numbers, unless these are wrong.
func (f *File) Decode(ctx context.Context, d *Decoder, chunk, col int, rows []int32) (a *column.Array, err error) {
	if n := f.columns[col]; n.isNested() {
		return f.decodeNested(ctx, d, chunk, col, rows)
	} else if n.isIntervalPart() && d.Intervals != nil && rows == nil {
		return f.decodeIntervalPart(ctx, d, chunk, col)
	} else if n.take == magnitude {
		return n.magnitudes(cmp.Or(len(rows), f.chunks[chunk].n)), nil
	} else if n.temporal() {
		if s := f.ChunkStats(chunk, col); s.Times != nil {
			if err := f.read(ctx, d, chunk, col, rows, s.Times.Unit, func() { a = d.array(false) }); err != nil {
				return nil, err
			}
			isNull := a.Stats.Nulls == int64(a.N) // as strings, a range would begin the row group again
			isWithin := !isNull && a.Stats.Min.Int >= s.Times.Lo && a.Stats.Max.Int <= s.Times.Hi
			if isWithin || isNull && d.InRanges {
				a.Type, a.Stats.Times, a.Stats.Min, a.Stats.Max = column.String, s.Times, s.Min, s.Max
				return a, nil
			}
		}
	}
	d.wantsUUIDs = d.KeepsUUIDs && !d.ShareAll
	defer func() { d.wantsUUIDs = false }()
	isWholeRange := d.InRanges && len(rows) >= minRows && isRange(rows)
	some := rows != nil && !isWholeRange
	err = f.read(ctx, d, chunk, col, rows, 0, func() { a = d.array(some) })
	return a, err
}

// isRange reports whether some rows, which ascend, have no gap.
func isRange(rows []int32) bool { return int(rows[len(rows)-1]-rows[0]) == len(rows)-1 }

// decodeNested is Decode for a nested column or leaf.
func (f *File) decodeNested(ctx context.Context, d *Decoder, chunk, col int, rows []int32) (a *column.Array, err error) {
	f.fetch(chunk, col, nil)
	d.borrow()
	defer d.giveBack()
	n := f.columns[col]
	p := n.part()
	if n.take == listed {
		p = n.access.part(n)
	}
	err = recovering(func() (err error) {
		a, err = d.nested(ctx, f, f.chunks[chunk], p)
		return err
	})
	switch {
	case err != nil && ctx.Err() == nil:
		return nil, fmt.Errorf("column %s, row group %d: %w", n.name, f.chunks[chunk].group, err)
	case err == nil && rows != nil:
		a = a.Gather(rows)
	}
	d.lost.Report(loss.From(ctx), n.name)
	return a, err
}

// reset forgets the rows so far.
func (d *Decoder) reset() {
	d.n, d.plain, d.ints, d.floats, d.off, d.text = 0, false, nil, d.floats[:0], append(d.off[:0], 0), d.text[:0]
	d.codes, d.defs = d.codes[:0], d.defs[:0]
	d.lost = loss.NonFinite{}
}

// begin forgets the row group, and goes to another place.
func (d *Decoder) begin(to place, n *node) {
	d.place, d.node, d.row, d.own, d.mapping, d.ownTried = to, n, 0, nil, d.mapping[:0], false
}

// read collects rows in d, and calls finish.
func (f *File) read(ctx context.Context, d *Decoder, chunk, col int, rows []int32, numbers times.Unit, finish func()) error {
	f.fetch(chunk, col, rows)
	d.borrow()
	defer d.giveBack()
	for d.guesses = rows != nil; ; d.guesses = false {
		if err := f.try(ctx, d, chunk, col, rows, numbers, finish); !d.guesses || !errors.Is(err, ErrDamaged) {
			return err
		}
	}
}

// try does the work of read. After a wrong guess a page seems damaged.
func (f *File) try(ctx context.Context, d *Decoder, chunk, col int, rows []int32, numbers times.Unit, finish func()) error {
	n, p := f.columns[col], f.chunks[chunk]
	d.reset()
	first := p.lo
	d.chunkRows = p.n
	if rows != nil && n.take != lengths {
		first += int(rows[0])
	}
	if to := (place{f, col, p.group, numbers, d.ShareAll, d.Shared}); d.place != to || d.row > first {
		if numbers != 0 {
			n = new(*n)
			n.numbers = numbers
		}
		if numbers == storedBytes {
			n.numbers, n.logical = 0, 0
		}
		d.begin(to, n)
		d.open(f, n, p.group)
	}
	err := recovering(func() (err error) {
		if n.take == lengths {
			err = d.lengths(ctx, p)
		} else {
			err = d.flat(ctx, p, rows)
		}
		if err == nil {
			d.padDefs(len(d.defs) > 0)
			finish()
			d.lost.Report(loss.From(ctx), n.name)
		}
		return err
	})
	if err != nil {
		d.place = (place{})
		if ctx.Err() == nil {
			err = fmt.Errorf("column %s, row group %d: %w", n.name, p.group, err)
		}
	}
	return err
}

// flat collects rows of a column with one value in each row. It skips the pages that have none.
func (d *Decoder) flat(ctx context.Context, p chunk, rows []int32) error {
	lo, hi := p.lo, p.lo+p.n
	if rows != nil {
		lo, hi = p.lo+int(rows[0]), p.lo+int(rows[len(rows)-1])+1
	}
	for lo < hi {
		h, err := d.nextFrom(ctx, lo)
		if err != nil {
			return err
		}
		end := d.row + h.values
		if end > lo {
			from, to, picks := lo, min(hi, end), []uint32(nil)
			lo = to
			if rows != nil {
				k, _ := slices.BinarySearch(rows, int32(to-p.lo))
				if !d.InRanges || !isRange(rows[:k]) {
					d.picks = resize(d.picks, k)
					kernel.Affine32(d.picks, rows[:k], 1, uint32(p.lo-from))
					picks = d.picks
				}
				to, rows = p.lo+int(rows[k-1])+1, rows[k:]
				if len(rows) > 0 {
					lo = p.lo + int(rows[0])
				}
			}
			shared := d.row < p.lo || end > p.lo+p.n || d.isLarge(h)
			shared = shared || d.InRanges && to-from < h.values
			if err := d.addPage(ctx, h, from-d.row, to-d.row, picks, shared, lo == hi); err != nil {
				return err
			}
		}
		if end > hi {
			d.at = h.at
			break
		}
		d.passPage(h, h.values)
	}
	return nil
}

// addPage collects the rows lo to hi of a page, or those of them that picks has, counted from lo.
// shared says that other chunks or ranges have rows in the page, and last that no other follows.
func (d *Decoder) addPage(
	ctx context.Context, h pageHeader, lo, hi int, picks []uint32, shared, last bool,
) (err error) {
	coded := h.encoding.coded()
	if !coded {
		d.expand()
	}
	inBlocks := shared && d.readsBlocks(h, d.InRanges)
	page, err := d.pageData(ctx, h, hi, picks, shared, inBlocks)
	if err != nil {
		return err
	}
	defs, data, err := levels(h, page[h.reps:], h.defs, d.node.def)
	if err != nil {
		return err
	}
	rows := hi - lo
	if picks != nil {
		rows = len(picks)
	}
	skip, n, picks, err := d.addLevels(h, defs, lo, hi, picks)
	if err != nil {
		return err
	}
	strings := h.encoding == plain && d.node.kind == byteArrays
	if inBlocks {
		data, skip, err = d.someValues(ctx, h, len(page)-len(data), skip, n, strings && picks == nil)
		if err != nil {
			return err
		}
	}
	// Strings are moved while the look at their lengths has them in the processor's cache.
	const step = 512
	for ; n > step && picks == nil && strings; skip, n, last = 0, n-step, false {
		if err := d.values(h, data, skip, step, nil); err != nil {
			return err
		}
		data = data[d.page.used:]
		d.addValues(false)
	}
	if err := d.values(h, data, skip, n, picks); err != nil {
		return err
	}
	if !coded {
		d.addValues(last && d.n == 0)
	}
	d.n += rows
	return nil
}

// pageData returns a page for addPage, at least up to the row hi. In blocks that may be only
// its levels.
func (d *Decoder) pageData(
	ctx context.Context, h pageHeader, hi int, picks []uint32, shared, inBlocks bool,
) (data []byte, err error) {
	switch {
	case inBlocks:
		return d.levelBlocks(ctx, h)
	case shared, d.node.word > shapes.OnlyWord: // the other word has the same pages
		return d.hold(ctx, h)
	case !h.encoding.coded() && d.node.kind == byteArrays && picks == nil:
		// The strings are uncompressed behind those so far, and then moved together.
		n := len(d.text)
		if data, err = d.data(h, resize(d.text, n+padding), h.size); err != nil {
			return nil, err
		}
		d.text = data[:n]
		return data[n+padding:], nil
	}
	wanted := h.size
	if h.encoding == plain && picks != nil && d.guesses { // estimate where the last wanted row ends
		wanted = h.size*hi/h.values + h.size/16
	}
	d.body, err = d.data(h, d.body[:0], wanted)
	return d.body, err
}

// someValues is valueBlocks in the memory of d. all says that these are strings, and all of them
// are collected. Many of these lie behind those so far, as in pageData.
func (d *Decoder) someValues(
	ctx context.Context, h pageHeader, start, skip, n int, all bool,
) (data []byte, skipped int, err error) {
	if n == 0 {
		return nil, 0, nil
	}
	size := h.size*n/h.values + 3*blockBytes
	if !all || size < indexedBytes/2 {
		d.body, data, skipped, err = d.valueBlocks(ctx, h, d.body[:0], start, skip, n)
		return data, skipped, err
	}
	kept := len(d.text)
	text, data, skipped, err := d.valueBlocks(ctx, h, grow(d.text, size)[:kept+padding], start, skip, n)
	if err == nil {
		d.text = text[:kept]
	}
	return data, skipped, err
}

// addLevels collects the definition levels for addPage. It returns the number of values before the
// row lo, that from there to hi, and the values that picks stand for.
func (d *Decoder) addLevels(
	h pageHeader, defs hybrid, lo, hi int, picks []uint32,
) (skip, n int, values []uint32, err error) {
	most := uint32(d.node.def)
	if first := defs; most == 0 || first.equal(hi, most) == hi {
		return lo, hi - lo, picks, nil
	}
	passed := d.passedLevels.resume(&defs, h.at, lo)
	skip, ok := defs.count(lo-passed.n, most)
	if d.levels = resize(d.levels, hi-lo); !ok || !defs.read(d.levels) {
		return 0, 0, nil, damaged("a page has too few levels")
	}
	for i := 0; most > 1 && i < hi-lo; i++ {
		d.levels[i] = one(d.levels[i] == most)
	}
	skip, n = skip+passed.equal, int(kernel.Sum(d.levels))
	d.passedLevels = defs.passed(h.at, hi, skip+n)
	if rows := hi - lo; n < rows {
		if picks != nil {
			rows, picks = len(picks), pickValues(picks, d.levels)
		}
		d.padDefs(true)
		d.defs = append(d.defs, d.levels[:rows]...)
	}
	return skip, n, picks, nil
}

// pickValues turns the numbers of rows into those of their values, which NULLs lack. It moves the
// levels of these rows to the beginning.
func pickValues(picks, levels []uint32) []uint32 {
	at, values, n := uint32(0), uint32(0), uint32(0)
	for i, row := range picks {
		for ; at < row; at++ {
			values += levels[at]
		}
		picks[n], levels[i] = values, levels[row]
		n += levels[i]
	}
	return picks[:n]
}

// padDefs gives the rows so far their levels, if there is a NULL. Until then they need none.
func (d *Decoder) padDefs(nulls bool) {
	n := len(d.defs)
	if nulls {
		d.defs = resize(d.defs, d.n)
		fill(d.defs[n:], 1)
	}
}

// expand turns the codes so far into values.
func (d *Decoder) expand() {
	if len(d.codes) > 0 {
		d.page.pick(&d.dict, d.codes)
		d.codes = d.codes[:0]
		d.addValues(false)
	}
}

// addValues collects the values of d.page. only says that there are no others.
func (d *Decoder) addValues(only bool) {
	v := &d.page
	d.plain = true
	switch t := d.node.typ(); {
	case t == column.String:
		d.off, d.text = v.appendStrings(d.off, d.text)
	case t == column.Float && only:
		d.floats, v.floats = v.floats, d.floats
	case t == column.Float:
		d.floats = append(grow(d.floats, len(v.floats)), v.floats...)
	case only:
		d.ints = v.ints
	default:
		d.wide = append(grow(d.wide[:len(d.ints)], len(v.ints)), v.ints...)
		d.ints = d.wide
	}
}

// appendStrings appends the strings of v to text, and their ends to off. They may lie in the
// capacity of text, padding bytes after its end or later.
func (v *values) appendStrings(off []int32, text []byte) ([]int32, []byte) {
	at, n := len(text), len(off)
	size := int(kernel.Sum(v.end) - kernel.Sum(v.start))
	if at+size > math.MaxInt32 {
		panic(column.ErrTooMuchText)
	}
	off, text = resize(off, n+len(v.start)), resize(text, at+size)
	kernel.Concat(text, at, off[n:], v.text, v.start, v.end)
	return off, text
}

// grow returns s with room for n more values, and for padding. It takes more than is needed, since
// the next chunk may be a little larger, and pages that are never touched cost nothing.
func grow[T any](s []T, n int) []T {
	if n += len(s) + padding/int(unsafe.Sizeof(s[0])); n > cap(s) {
		s = append(column.MakeHuge[T](max(n+min(n/4, 16<<20), 2*len(s)))[:0], s...)
	}
	return s
}

// resize returns s with n values, and with padding. Those that it has stay.
func resize[T any](s []T, n int) []T { return grow(s, n-len(s))[:n] }
