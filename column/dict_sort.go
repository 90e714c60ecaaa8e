package column

import (
	"cmp"
	"slices"
	"strings"
)

// prefixed is a string during the sort: its code, and eight of its bytes as a big-endian number,
// which compares as the bytes do.
type prefixed struct {
	prefix uint64
	code   uint32
}

// sortStrings returns the indexes of strs in the order of their strings.
func sortStrings(strs []string) []uint32 {
	rows, order := make([]prefixed, len(strs)), make([]uint32, len(strs))
	for i := range rows {
		rows[i].code = uint32(i)
	}
	sortFrom(0, strs, rows, make([]prefixed, len(strs)))
	for i, r := range rows {
		order[i] = r.code
	}
	return order
}

// sortFrom sorts strings whose first bytes, up to depth, are the same. It sorts by the next eight,
// and then those that have the same eight. So it fetches a string from memory once for each step,
// and not for each comparison.
func sortFrom(depth int, strs []string, rows, buf []prefixed) {
	const few, deepest = 12, 256
	if len(rows) <= few || depth >= deepest {
		slices.SortFunc(rows, func(a, b prefixed) int { return strings.Compare(strs[a.code], strs[b.code]) })
		return
	}
	for i, r := range rows {
		s := strs[r.code]
		rows[i].prefix = head(s[min(depth, len(s)):])
	}
	if len(rows) < 256 {
		slices.SortFunc(rows, func(a, b prefixed) int { return cmp.Compare(a.prefix, b.prefix) })
	} else {
		copy(rows, radixSort(rows, buf[:len(rows)]))
	}
	for i, k := 0, 0; i < len(rows); i = k {
		for k < len(rows) && rows[k].prefix == rows[i].prefix {
			k++
		}
		if k-i > 1 {
			sortFrom(depth+8, strs, rows[i:k], buf)
		}
	}
}

// radixSort sorts rows by prefix. It is stable, starts with the least significant byte, and skips
// bytes that are the same in all rows. The result is in rows or buf.
func radixSort(rows, buf []prefixed) []prefixed {
	var count [8][256]int
	for _, r := range rows {
		for b := range count {
			count[b][byte(r.prefix>>(8*b))]++
		}
	}
	for b := range count {
		if len(rows) == 0 || count[b][byte(rows[0].prefix>>(8*b))] == len(rows) {
			continue
		}
		at := 0
		for i, n := range count[b] {
			count[b][i] = at
			at += n
		}
		for _, r := range rows {
			p := &count[b][byte(r.prefix>>(8*b))]
			buf[*p] = r
			*p++
		}
		rows, buf = buf, rows
	}
	return rows
}
