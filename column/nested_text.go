package column

import (
	"strconv"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/times"
)

// Gap marks the place of a part in the Spelling of a list, a map or a struct. A Spelling without
// one is the whole text of its value. Otherwise it has what stands around the parts:
//
//	List    before the first element, Gap, between two, Gap, after the last
//	Map     before the first key, Gap, after a key, Gap, between two entries, Gap, after the last
//	Struct  any text, with a Gap and two bytes for each member: its index, the low byte first
const Gap = "\x00"

// HasGaps reports whether a row with a Spelling is made of its parts.
func (a *Array) HasGaps(i int) bool {
	return a.Layout.IsNested() && strings.Contains(a.Spelling.Text(i), Gap)
}

// Formatter writes the values of a nested array, or of a child of one, as JSON. Strings keep all
// their bytes. Only one goroutine may use it at a time.
type Formatter struct {
	a        *Array
	children []Formatter
	labels   []string // what comes before each member of a struct
	strings  [][]byte // see quoted
	times    *times.Writer
}

// NewFormatter returns a Formatter of a.
func NewFormatter(a *Array) *Formatter {
	f := &Formatter{a: a, children: make([]Formatter, len(a.Children))}
	for k, c := range a.Children {
		f.children[k] = *NewFormatter(c)
	}
	for k, name := range a.Names {
		f.labels = append(f.labels, string(jsontext.AppendBytes([]byte{"{,"[min(k, 1)]}, name))+":")
	}
	if a.HasNumbers() {
		f.times = new(times.Writer)
	}
	return f
}

// Append appends the text of a row, or null.
func (f *Formatter) Append(dst []byte, i int) []byte {
	a := f.a
	if a.IsNull(i) {
		return append(dst, "null"...)
	}
	if a.Spelling != nil && !a.Spelling.IsNull(i) {
		return f.appendSpelled(dst, i, a.Spelling.Text(i))
	}
	switch a.Layout {
	case Bits:
		return strconv.AppendBool(dst, a.Bits[i>>3]&(1<<(i&7)) != 0)
	case Int8, Int16, Int32, Int64:
		if f.times != nil {
			return f.appendTime(dst, i)
		}
		return strconv.AppendInt(dst, a.int(i), 10)
	case Float64:
		return AppendFloat(dst, a.F64[i])
	case UUIDs:
		var text [kernel.UUIDText]byte
		kernel.FormatUUID(&text, &uuidsIn(a.Data)[i])
		return append(append(append(dst, '"'), text[:]...), '"')
	case Decimals:
		return a.appendDigits(dst, i)
	case List:
		return append(f.appendElements(append(dst, '['), i, ","), ']')
	case Map:
		return append(f.appendEntries(append(dst, '{'), i, ":", ","), '}')
	case Struct:
		if len(f.labels) == 0 {
			dst = append(dst, '{')
		}
		for k, label := range f.labels {
			dst = f.children[k].Append(append(dst, label...), i)
		}
		return append(dst, '}')
	}
	if a.JSON {
		return append(dst, a.Text(i)...)
	}
	if a.Layout == Code8 {
		return append(dst, f.quoted(a.C8[i])...)
	}
	return jsontext.AppendBytes(dst, a.Text(i))
}

// quoted returns the JSON string for a code.
func (f *Formatter) quoted(code uint8) []byte {
	if int(code) >= len(f.strings) {
		f.strings = append(f.strings, make([][]byte, int(code)+1-len(f.strings))...)
	}
	if f.strings[code] == nil {
		f.strings[code] = jsontext.AppendBytes(nil, f.a.Dict.Value(uint32(code)))
	}
	return f.strings[code]
}

func (f *Formatter) appendTime(dst []byte, i int) []byte {
	at := len(dst)
	dst = f.a.appendText(append(dst, '"'), f.times, i)
	if !jsontext.IsPlain(unsafe.String(&dst[at], len(dst)-at)[1:]) { // a placeholder may be any text
		return jsontext.AppendBytes(dst[:at], string(dst[at+1:]))
	}
	return append(dst, '"')
}

func (f *Formatter) appendElements(dst []byte, i int, comma string) []byte {
	elements := &f.children[0]
	if e := elements.a; e.Layout == Code8 && !e.JSON && e.Valid == nil && e.Spelling == nil && len(comma) == 1 {
		for k, code := range e.C8[f.a.Off[i]:f.a.Off[i+1]] {
			if k > 0 {
				dst = append(dst, comma[0])
			}
			dst = append(dst, elements.quoted(code)...)
		}
		return dst
	}
	for first, at := int(f.a.Off[i]), int(f.a.Off[i]); at < int(f.a.Off[i+1]); at++ {
		if at > first {
			dst = append(dst, comma...)
		}
		dst = elements.Append(dst, at)
	}
	return dst
}

func (f *Formatter) appendEntries(dst []byte, i int, colon, comma string) []byte {
	keys, values := &f.children[0], &f.children[1]
	for first, at := int(f.a.Off[i]), int(f.a.Off[i]); at < int(f.a.Off[i+1]); at++ {
		if at > first {
			dst = append(dst, comma...)
		}
		dst = values.Append(append(keys.Append(dst, at), colon...), at)
	}
	return dst
}

// appendSpelled appends a row that has a Spelling.
func (f *Formatter) appendSpelled(dst []byte, i int, spelling string) []byte {
	before, rest, hasGaps := strings.Cut(spelling, Gap)
	if !hasGaps || !f.a.Layout.IsNested() {
		return append(dst, spelling...)
	}
	dst = append(dst, before...)
	switch f.a.Layout {
	case List:
		comma, end, _ := strings.Cut(rest, Gap)
		return append(f.appendElements(dst, i, comma), end...)
	case Map:
		colon, rest, _ := strings.Cut(rest, Gap)
		comma, end, _ := strings.Cut(rest, Gap)
		return append(f.appendEntries(dst, i, colon, comma), end...)
	}
	for left := len(f.children); hasGaps && len(rest) >= 2 && left > 0; left-- {
		if k := int(rest[0]) | int(rest[1])<<8; k < len(f.children) {
			dst = f.children[k].Append(dst, i)
		}
		before, rest, hasGaps = strings.Cut(rest[2:], Gap)
		dst = append(dst, before...)
	}
	return dst
}

// estimateBytes returns about the length of the texts of all rows. For a large array it formats a
// sample, because a buffer that grows by quarters leaves several times its size as garbage.
func (f *Formatter) estimateBytes() int64 {
	const largeWeight, sampleDistance = 1 << 20, 31
	a := f.a
	weight := a.Weight(0, a.N)
	if weight < largeWeight || a.N < sampleDistance {
		return weight / 2
	}
	var text []byte
	var sampleBytes, sampleWeight int64
	for i := sampleDistance / 2; i < a.N; i += sampleDistance {
		text = f.Append(text[:0], i)
		sampleBytes += int64(len(text))
		sampleWeight += a.Weight(i, i+1)
	}
	ratio := min(float64(sampleBytes)/float64(sampleWeight), 2) // the sample may be unlike the rest
	return int64(ratio * float64(weight+weight/16))
}

// nestedTexts is Texts for a nested array.
func (a *Array) nestedTexts() *Array {
	r := &Array{Type: String, Layout: Plain, N: a.N, Valid: a.Valid, Stats: a.Stats, Off: make([]int32, a.N+1), Transient: true}
	f := NewFormatter(a)
	r.Data = make([]byte, 0, f.estimateBytes())
	for i := range a.N {
		if !a.IsNull(i) {
			r.Data = f.Append(r.Data, i)
		}
		if r.Off[i+1] = int32(len(r.Data)); int(r.Off[i+1]) != len(r.Data) {
			panic(ErrTooMuchText)
		}
	}
	return r
}
