package column

// recoder translates the codes of another dictionary into those of a Builder.
type recoder struct {
	from *Dict
	rows int // that have come from it
	// known has the own code plus one for each code of from, or 0. It is empty until there have been
	// enough rows to pay for it.
	known []uint32

	start, end, missing, found []uint32 // scratch for a batch
}

// ExtendCoded appends the strings of d that have these codes to a STRING column, or NULL where
// null is true. null may be nil. While the rows come from one dictionary, each string is looked up
// about once.
func (b *Builder) ExtendCoded(d *Dict, codes []uint32, null []bool) {
	r := &b.recoder
	if r.from != d {
		r.from, r.rows, r.known = d, 0, r.known[:0]
	}
	if r.rows += len(codes); len(r.known) == 0 && 4*r.rows >= d.Len() && !b.plain {
		r.known = append(r.known, make([]uint32, d.Len())...)
	}
	for lo := 0; lo < len(codes); lo += batchRows {
		n := min(len(codes)-lo, batchRows)
		codes, null := codes[lo:lo+n], sliceOf(null, lo, n)
		if len(r.known) > 0 && !b.plain && !b.times.on && b.extendKnown(codes, null) {
			continue
		}
		text := r.locate(codes)
		for i, isNull := range null {
			if isNull {
				r.start[i], r.end[i] = 1, 0
			}
		}
		b.extendStrings(text, r.start, r.end)
	}
}

// Seed gives the empty dictionary of a STRING column all strings of d, with their codes.
// ExtendCoded then looks none of them up, but the dictionary may have strings that no row has. Seed
// does nothing, and returns false, if d is so large that the dictionary might give up.
func (b *Builder) Seed(d *Dict) bool {
	dict, r := b.dictEncoder.dict, &b.recoder
	if dict == nil || dict.Len() > 0 || d.Len() >= min(firstCheck, dict.limit) {
		return false
	}
	codes := make([]uint32, d.Len())
	for i := range codes {
		codes[i] = uint32(i)
	}
	r.from, r.rows, r.known = d, 0, r.known[:0]
	text := r.locate(codes)
	if dict.Codes(codes, text, r.start, r.end, 0) {
		for _, code := range codes {
			r.known = append(r.known, code+1)
		}
	}
	return true
}

// locate sets start and end to the places of strings in the text that it returns.
func (r *recoder) locate(codes []uint32) []byte {
	r.start, r.end = extend(r.start[:0], len(codes)), extend(r.end[:0], len(codes))
	off, text := r.from.Text()
	for i, c := range codes {
		r.start[i], r.end[i] = uint32(off[c]), uint32(off[c+1])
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
			r.missing = append(r.missing, c)
		}
	}
	if len(r.missing) > 0 {
		r.found = extend(r.found[:0], len(r.missing))
		if text := r.locate(r.missing); !b.dictEncoder.codes(r.found, text, r.start, r.end) {
			return false
		}
		for i, c := range r.missing {
			r.known[c] = r.found[i] + 1
		}
	}
	b.codes = extend(b.codes, len(codes))
	for i, c := range codes {
		b.codes[b.n+i] = r.known[c] - 1
	}
	for i, isNull := range null {
		if isNull {
			b.codes[b.n+i] = 0
			b.markNull(b.n + i)
		}
	}
	b.n, b.dictEncoder.rows = b.n+len(codes), b.dictEncoder.rows+len(codes)-len(r.missing)
	return true
}
