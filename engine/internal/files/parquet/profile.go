package parquet

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/eau2db/eau2/internal/files/prefetch"
)

// The footer has the bytes of a column in a row group. It does not say whether its long rows are
// close together, and mostly not how much text the codes of a dictionary stand for. Where that
// could break the limits, the pages are asked.

const (
	longString = 64        // the mean length from which a dictionary may expand to very much text
	mostCoded  = 1 << 10   // the longest string that a column.Dict takes
	markBytes  = 256 << 10 // the distance between the marks of a profile
	sampleStep = 16        // one of so many pages shows whether the lists of a column are alike
)

// profile has the bytes of the array of a column before some rows of a row group, up to its end.
// The rows between two marks count as alike.
type profile []mark

type mark struct {
	row   int
	bytes int64
}

// before returns the bytes before a row.
func (p profile) before(row int) int64 {
	i, _ := slices.BinarySearchFunc(p, row, func(m mark, row int) int { return m.row - row })
	from, to := mark{}, p[min(i, len(p)-1)]
	if i > 0 {
		from = p[i-1]
	}
	if row >= to.row {
		return to.bytes
	}
	return from.bytes + int64(float64(to.bytes-from.bytes)*float64(row-from.row)/float64(to.row-from.row))
}

// profileOf returns the profile of a leaf. A later read reports the errors of its pages.
func (f *File) profileOf(ctx context.Context, group int, n *node, largeDict bool) profile {
	c, rows := &f.groups[group].columns[n.leaf], int(f.groups[group].rows)
	values, expands := min(max(c.values, 0), mostBytes>>16), f.limits.IsLoad || largeDict
	bytes, repeatsLong := values*n.bytesOfValue(f.limits.IsLoad), false
	if c.kind != byteArrays && n.rep == 0 {
		return profile{{rows, bytes}}
	}
	m := measurer{each: n.bytesOfValue(f.limits.IsLoad)}
	m.borrow()
	defer m.giveBack()
	defer m.close()
	hasPrefixes := c.encodings&(1<<deltaArray) != 0
	if c.kind == byteArrays {
		text := min(max(c.plain, 0), mostBytes)
		m.open(f, n, group)
		dict, mean := m.dictionarySize(ctx, c, expands)
		expanded := max(text, min(c.text, mostBytes), mean*values)
		// Codes stay codes, unless there are also plain strings, or ones too long for a column.Dict.
		hasPlain := dict > 0 && c.plain-dict > offsetBytes*values+shortHeader*16
		m.expands = expands || hasPlain || expanded > mostCoded*values
		if !m.expands && expanded > max(longString*values, f.limits.Large()/8) {
			m.expands = dict > 0 && m.hasLongEntry(ctx, group)
		}
		if m.expands || hasPrefixes {
			text = expanded
		}
		bytes, repeatsLong = bytes+text, text > 4*c.plain && text > longString*values
	}
	even, isLarge := profile{{rows, bytes}}, bytes > f.limits.Large() || repeatsLong && bytes > f.limits.Large()/8
	mayBeLong := c.plain > mostCoded && !c.hasCodedBounds()
	mayHideText := hasPrefixes && mayBeLong && f.limits.IsTight()
	if !isLarge && !mayHideText || f.limits.Remote {
		return even
	}
	err := recovering(func() error {
		m.open(f, n, group)
		if c.kind != byteArrays && m.hasEvenLists(ctx, rows) {
			return nil
		}
		m.open(f, n, group)
		return m.measure(ctx)
	})
	if err != nil || len(m.profile) == 0 || m.row != rows {
		return even
	}
	return m.profile
}

// hasCodedBounds reports whether c has bounds of up to mostCoded bytes. Writers omit long ones.
func (c *columnChunk) hasCodedBounds() bool {
	return len(c.stats.max) > 0 && max(len(c.stats.min), len(c.stats.max)) <= mostCoded
}

// measurer finds the profile of a column from its pages.
type measurer struct {
	reader
	each    int64 // see bytesOfValue
	expands bool  // a code takes the bytes of its string
	bytes   int64 // so far
	profile profile
}

// dictionarySize returns the bytes of the dictionary page of c, and the mean length of its strings.
// Both are 0 if it has none, or if the footer shows that it does not matter.
func (m *measurer) dictionarySize(ctx context.Context, c *columnChunk, expands bool) (bytes, mean int64) {
	if ctx.Err() != nil || !m.file.asksDictionary(c, expands) {
		return 0, 0
	}
	h, err := m.header()
	if err != nil || h.kind != dictionaryPage || h.values == 0 {
		return 0, 0
	}
	return int64(h.size), int64(h.size / h.values)
}

// asksDictionary reports whether c has a dictionary of which the footer tells too little.
func (f *File) asksDictionary(c *columnChunk, expands bool) bool {
	const coded = 1<<plainDictionary | 1<<rleDictionary
	isShort := len(c.stats.max) > 0 && max(len(c.stats.min), len(c.stats.max)) < longBound
	if c.text > 0 {
		isShort = c.text <= longString*c.values
	}
	switch {
	case c.encodings&coded == 0:
		return false
	case !f.limits.Remote:
		return !isShort || expands
	}
	return c.text == 0 && c.plain >= mostCoded && !c.hasCodedBounds()
}

// askedHeaders returns the bytes that dictionarySize reads in a row group of a remote file.
func (f *File) askedHeaders(group int, leaves []*node) (ranges []prefetch.Range) {
	for _, n := range leaves {
		if c := &f.groups[group].columns[n.leaf]; c.kind == byteArrays && f.asksDictionary(c, false) {
			ranges = append(ranges, prefetch.Range{File: f.r, At: c.start(), N: min(c.size, shortHeader+readAhead)})
		}
	}
	return ranges
}

// hasLongEntry reports whether the dictionary has a string that a column.Dict does not take.
func (m *measurer) hasLongEntry(ctx context.Context, group int) (found bool) {
	m.open(m.file, m.node, group)
	_ = recovering(func() error { // see profileOf
		_, err := m.next(ctx)
		for i, start := range m.dict.start {
			found = found || m.dict.end[i]-start > mostCoded
		}
		return err
	})
	return found
}

// hasEvenLists reports whether the lists in some of the pages are about as long as all.
func (m *measurer) hasEvenLists(ctx context.Context, rows int) bool {
	mean := float64(m.left) / float64(rows)
	for page := 0; m.left > 0; page++ {
		h, err := m.next(ctx)
		if err != nil {
			return true
		}
		if page%sampleStep == 0 {
			marks, _, err := m.markLevels(ctx, h)
			if err != nil {
				return true
			}
			for i, to := range marks[1:] {
				entries, begun := min(levelBlock, h.values-i*levelBlock), to.rows-marks[i].rows
				if float64(entries) > 2*mean*float64(begun+1) {
					return false
				}
			}
		}
		m.passPage(h, 0)
	}
	return true
}

// measure makes the profile from all pages. It decompresses those whose headers tell too little.
func (m *measurer) measure(ctx context.Context) error {
	for m.left > 0 {
		h, err := m.next(ctx)
		if err != nil {
			return err
		}
		rows := h.values
		mayBeUneven := int64(h.size) > m.file.limits.Large()/2 && h.size < h.values*markBytes/4
		expands := m.expands && h.encoding.coded() || h.encoding == deltaArray
		if m.node.rep > 0 || expands || mayBeUneven {
			if rows, err = m.measurePage(ctx, h); err != nil {
				return err
			}
		} else {
			m.bytes += int64(h.size) + m.each*int64(h.values)
		}
		m.passPage(h, rows)
		if m.node.rep == 0 || m.left <= 0 { // else the last row may go on
			m.profile = append(m.profile, mark{m.row, m.bytes})
		}
	}
	return nil
}

// measurePage adds the values of a page to the profile, and returns the rows that begin in it.
func (m *measurer) measurePage(ctx context.Context, h pageHeader) (rows int, _ error) {
	page, err := m.openLevels(ctx, h)
	if err != nil {
		return 0, err
	}
	length, marked := m.lengthsIn(h, page.data), int64(0)
	if len(m.profile) > 0 {
		marked = m.profile[len(m.profile)-1].bytes
	}
	for left := h.values; left > 0; left -= levelBlock {
		reps, defs, err := m.readLevels(&page, min(left, levelBlock))
		if err != nil {
			return 0, err
		}
		for i, def := range defs {
			if reps[i] == 0 && m.bytes-marked > markBytes {
				m.profile, marked = append(m.profile, mark{m.row + rows, m.bytes}), m.bytes
			}
			rows += int(one(reps[i] == 0))
			m.bytes += m.each
			if def == uint32(m.node.def) {
				m.bytes += length()
			}
		}
	}
	return rows, nil
}

// lengthsIn returns a function that returns the text that each value of a page adds to an array. It
// panics if the page is damaged: see recovering.
func (m *measurer) lengthsIn(h pageHeader, data []byte) func() int64 {
	switch {
	case m.node.kind != byteArrays || len(data) == 0:
		return func() int64 { return 0 }
	case h.encoding == plain:
		return func() int64 {
			n := binary.LittleEndian.Uint32(data)
			data = data[4+int(n):]
			return int64(n)
		}
	case h.encoding == deltaArray:
		prefixes, rest, _ := deltas(nil, data, true)
		suffixes, _, _ := deltas(nil, rest, true)
		i := -1
		return func() int64 {
			i++
			return max(prefixes[i]+suffixes[i], 0)
		}
	case h.encoding.coded() && m.expands && data[0] <= 32:
		codes, code := hybrid{b: data[1:], width: uint(data[0])}, make([]uint32, 1, 1+padding)
		return func() int64 {
			codes.read(code)
			return int64(m.dict.end[code[0]] - m.dict.start[code[0]])
		}
	}
	return func() int64 { return int64(h.size / h.values) }
}
