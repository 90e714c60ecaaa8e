package parquet

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// A column chunk goes on with plain strings when its dictionary passes one of these limits, or if
// hardly any of its first strings repeat.
const (
	maxDictStrings = column.ChunkRows / 4
	maxDictBytes   = 4 << 20
	trialRows      = 8 << 10
)

// maxStatBytes is the greatest length of a minimum or maximum in the footer.
const maxStatBytes = 64

// addStrings adds the strings of v that are not NULL.
func (e *encoder) addStrings(v *vector.Vec) {
	if e.isPlain {
		e.addPlain(e.present(v))
		clear(e.strings)
		return
	}
	d, before := &e.dict, len(e.codes)
	if v.Dict != nil && v.Dict.Len() <= maxDictStrings {
		e.codes = appendPresent(e.codes, v.Code, v.Null)
		d.translate(e.codes[before:], v.Dict)
	} else {
		for _, s := range e.present(v) {
			e.codes = append(e.codes, d.code(s))
		}
		clear(e.strings)
	}
	rows := len(e.codes)
	failsTrial := before < trialRows && rows >= trialRows && d.len() > rows-rows/10
	if failsTrial || d.len() > maxDictStrings || len(d.page) > cmp.Or(e.dictBytes, maxDictBytes) {
		e.endDictionary(2*d.len() < rows)
	}
}

// present returns the strings of v that are not NULL. They may be in e.strings.
func (e *encoder) present(v *vector.Vec) []string {
	e.strings = e.strings[:0]
	switch {
	case v.Dict != nil:
		e.table = appendPresent(e.table[:0], v.Code, v.Null)
		for _, code := range e.table {
			e.strings = append(e.strings, v.Dict.Value(code))
		}
	case v.Null != nil:
		e.strings = appendPresent(e.strings, v.Strings(), v.Null)
	default:
		return v.Strings()
	}
	return e.strings
}

// addPlain adds strings to e.plain.
func (e *encoder) addPlain(strings []string) {
	at, size := len(e.plain), 0
	for _, s := range strings {
		size += 4 + len(s)
	}
	b := resize(e.plain, at+size)
	for _, s := range strings {
		binary.LittleEndian.PutUint32(b[at:], uint32(len(s)))
		at += 4 + copy(b[at+4:], s)
	}
	e.plain = b
	e.observe(strings)
}

// observe notes what the footer says of some strings.
func (e *encoder) observe(strings []string) {
	e.bounds.widen(strings)
	e.isJSON = e.isJSON && !slices.ContainsFunc(strings, func(s string) bool { return !jsontext.Valid(s) })
}

// endDictionary writes the dictionary and the codes so far if these pay, and else makes plain
// strings of them.
func (e *encoder) endDictionary(pays bool) {
	d := &e.dict
	e.strings = e.strings[:0]
	if pays {
		for code := range d.len() {
			e.strings = append(e.strings, d.value(uint32(code)))
		}
		e.observe(e.strings)
		e.writeDictionaryPages(d.page, d.len(), e.codes)
	} else {
		for _, code := range e.codes {
			e.strings = append(e.strings, d.value(code))
		}
		e.addPlain(e.strings)
	}
	e.isPlain = true
}

func (e *encoder) finishStrings() {
	if !e.isPlain {
		e.endDictionary(e.dict.len() < len(e.codes))
	}
	e.writePlainPage()
	if b := &e.bounds; b.some && max(len(b.lo), len(b.hi)) <= maxStatBytes {
		e.chunk.stats.min, e.chunk.stats.max = append([]byte{}, b.lo...), append([]byte{}, b.hi...)
	}
	e.dict.reset()
}

// stringBounds has the minimum and the maximum of strings.
type stringBounds struct {
	lo, hi string
	some   bool // lo and hi are set
}

func (b *stringBounds) widen(strings []string) {
	if !b.some && len(strings) > 0 {
		*b = stringBounds{strings[0], strings[0], true}
	}
	lo, hi := headOf(b.lo), headOf(b.hi)
	for _, s := range strings {
		if head := headOf(s); head <= lo && s < b.lo {
			b.lo, lo = s, head
		} else if head >= hi && s > b.hi {
			b.hi, hi = s, head
		}
	}
	b.lo, b.hi = statOf(b.lo), statOf(b.hi)
}

// statOf returns a copy of enough of s to compare it with the strings that the footer can have.
func statOf(s string) string { return string([]byte(s[:min(len(s), maxStatBytes+1)])) }

// headOf returns the first eight bytes of s as a number with their order.
func headOf(s string) (head uint64) {
	if len(s) >= 8 {
		return binary.BigEndian.Uint64([]byte(s[:8]))
	}
	for i := range len(s) {
		head |= uint64(s[i]) << (56 - 8*uint(i))
	}
	return head
}
