package column

// recoder translates the codes of another dictionary into those of a Builder.
type recoder struct {
	from *Dict
	rows int // rows appended from that dictionary
	// known has the own code plus one for each code of from, or 0. It is empty until there have been
	// enough rows to pay for it.
	known []uint32
	count int   // nonzero entries in known
	seed  *Dict // a dictionary whose codes need no translation; may be nil

	start, end, missing, found []uint32 // scratch for a batch
}

// ExtendCoded appends the strings of d that have these codes to a STRING column, or NULL where
// null is true. null may be nil. While the rows come from one dictionary, each string is looked up
// about once.
func (b *Builder) ExtendCoded(d *Dict, codes []uint32, null []bool) {
	r := &b.recoder
	b.preferCodes()
	stringsPerRow := 4
	if r.from == nil { // the first strings need no look-up at all
		stringsPerRow = 1 << 10
	}
	if !d.Extends(r.from) {
		r.rows, r.known, r.count = 0, r.known[:0], 0
	}
	r.from, r.rows = d, r.rows+len(codes)
	pays := stringsPerRow*r.rows >= d.Len() && !b.plain && d != r.seed
	if pays || len(r.known) > 0 {
		r.known = append(r.known, make([]uint32, d.Len()-len(r.known))...)
	}
	for lo := 0; lo < len(codes); lo += batchRows {
		n := min(len(codes)-lo, batchRows)
		codes, null := codes[lo:lo+n], sliceOf(null, lo, n)
		if b.times.on {
			text := r.locate(codes, null)
			b.markNulls(r.start, r.end)
			if b.addsTimes(text, r.start, r.end) {
				continue
			}
		}
		switch {
		case d == r.seed && !b.plain:
			b.codes = extend(b.codes, n)
			copy(b.codes[b.n:], codes)
			b.endCodes(n, null)
		case len(r.known) == 0 || b.plain || !b.extendKnown(codes, null):
			text := r.locate(codes, null)
			b.extendStrings(text, r.start, r.end)
		}
	}
}

// Seed gives the empty dictionary of a STRING column all strings of d, with their codes.
// ExtendCoded then looks none of them up, but the dictionary may have strings that no row has. Seed
// does nothing, and returns false, if d is so large that the dictionary might give up.
func (b *Builder) Seed(d *Dict) bool {
	dict := b.dictEncoder.dict
	if dict == nil || dict.Seed(d, nil) == nil {
		return false
	}
	b.recoder.seed, b.dictEncoder.table = d, dict.view()
	return true
}

// locate sets start and end to the places of strings in the text that it returns. null may be nil.
func (r *recoder) locate(codes []uint32, null []bool) []byte {
	r.start, r.end = extend(r.start[:0], len(codes)), extend(r.end[:0], len(codes))
	off, text := r.from.Text()
	for i, c := range codes {
		r.start[i], r.end[i] = uint32(off[c]), uint32(off[c+1])
	}
	for i, isNull := range null {
		if isNull {
			r.start[i], r.end[i] = 1, 0
		}
	}
	return text
}

// extendKnown appends a batch as codes. It returns false, and appends nothing, if the dictionary
// does not accept a string.
func (b *Builder) extendKnown(codes []uint32, null []bool) bool {
	r := &b.recoder
	r.missing = r.missing[:0]
	for i, c := range codes {
		if r.known[c] == 0 && (null == nil || !null[i]) {
			r.missing, r.known[c] = append(r.missing, c), NoCode
		}
	}
	if len(r.missing) > 0 {
		r.found = extend(r.found[:0], len(r.missing))
		if text := r.locate(r.missing, nil); !b.dictEncoder.newCodes(r.found, text, r.start, r.end, r.count) {
			for _, c := range r.missing {
				r.known[c] = 0
			}
			return false
		}
		b.dictEncoder.dict.noteOrigins(r.from, r.missing, r.found)
		r.count += len(r.missing)
		for i, c := range r.missing {
			r.known[c] = r.found[i] + 1
		}
	}
	b.codes = extend(b.codes, len(codes))
	own, known := b.codes[b.n:], r.known
	for i, c := range codes {
		own[i] = known[c] - 1
	}
	b.dictEncoder.rows -= len(r.missing) // the look-up has already counted these rows
	b.endCodes(len(codes), null)
	return true
}

// endCodes makes rows of the last n codes.
func (b *Builder) endCodes(n int, null []bool) {
	for i, isNull := range null {
		if isNull {
			b.codes[b.n+i] = 0
			b.markNull(b.n + i)
		}
	}
	b.n, b.dictEncoder.rows = b.n+n, b.dictEncoder.rows+n
}
