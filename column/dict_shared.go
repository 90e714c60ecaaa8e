package column

// NewTextDict returns a dictionary of the strings text[off[i]:off[i+1]], which must be distinct, or
// nil if they are too many or too long for a dictionary. It keeps both slices.
func NewTextDict(off []int32, text []byte) *Dict {
	for i, end := range off[1:] {
		if end-off[i] > maxDictString || end > maxDictText || i == maxDictStrings {
			return nil
		}
	}
	return newTextDict(off, text)
}

// Codes sets dst to the codes of the strings text[start[i]:end[i]], which stand for a number of
// rows. It returns false if d does not accept one of them.
func (d *DictBuilder) Codes(dst []uint32, text []byte, start, end []uint32, rows int) bool {
	c := dictEncoder{dict: d, table: d.view(), rows: max(0, rows-len(dst))}
	for lo := 0; lo < len(dst); lo += batchRows {
		if hi := min(lo+batchRows, len(dst)); !c.codes(dst[lo:hi], text, start[lo:hi], end[lo:hi]) {
			return false
		}
	}
	c.finish(true)
	return true
}
