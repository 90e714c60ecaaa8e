package column

import "github.com/eau2db/eau2/internal/kernel"

// uuidCoder finds the codes of UUIDs by their bytes, so that only new ones are formatted.
type uuidCoder struct {
	known kernel.UUIDSet
	codes []uint32 // the dictionary code of each UUID in known
	paid  int      // the number of UUIDs for which memory is reserved

	// For a batch.
	text       []byte
	start, end []uint32
	null       [batchRows]bool
}

// format returns the text of a batch, and where its strings are.
func (c *uuidCoder) format(ids []uuid) (text []byte, start, end []uint32) {
	n := len(ids)
	c.text, c.start, c.end = extend(c.text[:0], n*kernel.UUIDText), extend(c.start[:0], n), extend(c.end[:0], n)
	for i := range ids {
		c.start[i], c.end[i] = uint32(i*kernel.UUIDText), uint32((i+1)*kernel.UUIDText)
	}
	kernel.FormatUUIDs(c.text, ids)
	return c.text, c.start, c.end
}

// preferCodes makes a chunk whose first UUIDs have codes keep them in a dictionary, too.
func (b *Builder) preferCodes() {
	if isOpen := b.uuids.on && b.n == 0; isOpen && !b.uuids.unique && !b.lacksDict() {
		b.uuids.on, b.plain = false, false
	}
}

// appendAsStrings appends UUIDs to a chunk that does not collect their bytes.
func (b *Builder) appendAsStrings(ids []uuid, hasNulls bool, isNull func(i int) bool) {
	if b.uuids.coder == nil {
		b.uuids.coder = new(uuidCoder)
	}
	c := b.uuids.coder
	for lo := 0; lo < len(ids); lo += batchRows {
		some, null := ids[lo:min(lo+batchRows, len(ids))], c.null[:0]
		for i := 0; hasNulls && i < len(some); i++ {
			null = append(null, isNull(lo+i))
		}
		if b.uuids.repeat && !b.plain && b.codesUUIDs(some, null) {
			continue
		}
		text, start, end := c.format(some)
		for i := range null {
			if null[i] {
				start[i], end[i] = 1, 0
			}
		}
		b.extendStrings(text, start, end)
	}
}

// codesUUIDs is extendKnown for UUIDs. null may be empty.
func (b *Builder) codesUUIDs(ids []uuid, null []bool) bool {
	c, e := b.uuids.coder, &b.dictEncoder
	old := len(c.codes)
	if old+len(ids) > c.paid {
		const bytesEach = 40
		more := c.paid + batchRows
		if !e.reserve(bytesEach * more) {
			return false
		}
		c.paid += more
	}
	b.codes = extend(b.codes, len(ids))
	codes := b.codes[b.n:]
	c.known.Add(codes, ids, null)
	if added := c.known.All[old:]; len(added) > 0 {
		c.codes = extend(c.codes, len(added))
		if text, start, end := c.format(added); !e.newCodes(c.codes[old:], text, start, end, old) {
			b.codes, c.known, c.codes = b.codes[:b.n], kernel.UUIDSet{}, nil
			return false
		}
		e.rows -= len(added) // the look-up has already counted these rows
	}
	for i := 0; i < len(codes) && len(c.codes) > 0; i++ {
		codes[i] = c.codes[codes[i]]
	}
	b.endCodes(len(ids), null)
	return true
}

// reserve reports whether the caller may take more memory for the sake of the dictionary.
func (c *dictEncoder) reserve(bytes int) bool {
	c.lock()
	defer c.unlock()
	return c.dict.grow == nil || c.dict.grow(int64(bytes)) == nil
}
