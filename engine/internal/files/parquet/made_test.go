package parquet

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"
	"testing"
)

// made is a file with one row group that a test makes itself, because the writers of today do not
// write such files.
type made struct {
	quirks  string
	order   int // of the values of all columns; 0 leaves it out
	rows    int
	schema  string // such as "optional group a (LIST) { repeated int32 array }"
	columns []madeColumn
}

// madeColumn is a column of a made file, with one page for each element of pages.
type madeColumn struct {
	pages []madePage
	codec codec
	stats madeStats
	pack  func(body []byte) []byte // in place of that of the codec; may be nil
}

// madePage has a digit for each level of its values, and the values that are not NULL as plain
// bytes. Levels that are always 0 are left out.
type madePage struct {
	reps, defs string
	values     []byte
}

// madeStats has the fields of a Statistics that are written.
type madeStats struct {
	nulls          int // -1 leaves it out
	min, max       []byte
	oldMin, oldMax []byte
	flag           byte // for is_min_value_exact and is_max_value_exact: kindTrue or kindFalse; 0 leaves them out
}

func ints32(values ...int32) (b []byte) {
	for _, v := range values {
		b = binary.LittleEndian.AppendUint32(b, uint32(v))
	}
	return b
}

func ints64(values ...int64) (b []byte) {
	for _, v := range values {
		b = binary.LittleEndian.AppendUint64(b, uint64(v))
	}
	return b
}

// fixed returns the 16 bytes of each of some decimals.
func fixed(units ...int64) (b []byte) {
	for _, v := range units {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, uint64(v>>63)), uint64(v))
	}
	return b
}

func float64s(values ...float64) (b []byte) {
	for _, v := range values {
		b = binary.LittleEndian.AppendUint64(b, math.Float64bits(v))
	}
	return b
}

func strs(values ...string) (b []byte) {
	for _, v := range values {
		b = appendString(b, v)
	}
	return b
}

// flat returns a column of one page with plain values of optional fields. There is a digit for each
// row: 0 if it is NULL.
func flat(defs string, values []byte, s madeStats) madeColumn {
	return madeColumn{pages: []madePage{{defs: defs, values: values}}, stats: s}
}

// leafKinds are the types in a schema.
var leafKinds = map[string]physical{"boolean": boolean, "int32": int32s, "int64": int64s, "int96": int96s, "float": floats, "double": doubles, "binary": byteArrays, "interval": fixedArrays, "uuid": fixedArrays, "fixed": fixedArrays}

// meanings are the converted types in a schema.
var meanings = map[string]int{"(UTF8)": 0, "(MAP)": 1, "(MAP_KEY_VALUE)": 2, "(LIST)": 3, "(DECIMAL)": 5, "(DATE)": 6, "(TIME_MILLIS)": 7, "(TIME_MICROS)": 8, "(TIMESTAMP_MILLIS)": 9, "(UINT_64)": 14}

// logicals are the logical types in a schema that have no converted type.
var logicals = map[string]int{"(ENUM)": 4, "(BSON)": 13, "(VARIANT)": 16, "(GEOMETRY)": 17, "(FUTURE)": 27}

// elements writes the elements of a schema, and returns their number, that of the columns among
// them that are not in a group, and the types of the leaves.
func elements(t *thriftWriter, words []string) (all, top int, leaves []physical) {
	for len(words) > 0 && words[0] != "}" {
		repetition := slices.Index([]string{"required", "optional", "repeated"}, words[0])
		kind, name := words[1], words[2]
		words = words[3:]
		meaning, ok := -1, false
		if len(words) > 0 {
			if meaning, ok = meanings[words[0]]; ok {
				words = words[1:]
			}
		}
		logical := 0
		if len(words) > 0 && logicals[words[0]] != 0 {
			logical, words = logicals[words[0]], words[1:]
		}
		var inner thriftWriter
		fields := 0
		if kind == "group" {
			var n int
			var kinds []physical
			n, fields, kinds = elements(&inner, words[1:])
			for depth, i := 1, 1; ; i++ {
				switch words[i] {
				case "{":
					depth++
				case "}":
					depth--
				}
				if depth == 0 {
					words = words[i+1:]
					break
				}
			}
			all, leaves = all+n, append(leaves, kinds...)
		} else {
			leaves = append(leaves, leafKinds[kind])
		}
		t.begin()
		if kind != "group" {
			t.int32(1, int(leafKinds[kind]))
		}
		switch kind {
		case "interval":
			t.int32(2, 12)
			meaning, ok = 21, true
		case "uuid", "fixed":
			t.int32(2, 16)
		}
		t.int32(3, repetition)
		t.text(4, name)
		if kind == "group" {
			t.int32(5, fields)
		}
		if ok {
			t.int32(6, meaning)
		}
		if ok && meaning == meanings["(DECIMAL)"] { // DECIMAL(38, 2)
			t.int32(7, 2)
			t.int32(8, 38)
		}
		if kind == "uuid" {
			logical = 14
		}
		if logical != 0 {
			t.group(10, func() { // the long form of a field, and an empty struct
				t.b = append(t.b, kindStruct, byte(2*logical), 0)
			})
		}
		t.end()
		t.b = append(t.b, inner.b...)
		all, top = all+1, top+1
	}
	return all, top, leaves
}

// appendRuns appends levels with their length, each as a run of its own.
func appendRuns(b []byte, levels string) []byte {
	if levels == "" {
		return b
	}
	b = binary.LittleEndian.AppendUint32(b, uint32(2*len(levels)))
	for _, c := range []byte(levels) {
		b = append(b, 1<<1, c-'0')
	}
	return b
}

// appendPage appends a page without a checksum, so that fuzzing can change it.
func appendPage(b []byte, c codec, values int, body []byte) []byte {
	return appendPackedPage(b, values, body, c.pack(nil, body, 0))
}

func appendPackedPage(b []byte, values int, body, packed []byte) []byte {
	t := thriftWriter{b: b}
	t.begin()
	t.int32(1, int(dataPage))
	t.int32(2, len(body))
	t.int32(3, len(packed))
	t.group(5, func() {
		t.int32(1, values)
		t.int32(2, int(plain))
		t.int32(3, int(rle))
		t.int32(4, int(rle))
	})
	t.end()
	return append(t.b, packed...)
}

func (m made) file(t testing.TB) []byte {
	t.Helper()
	var schema thriftWriter
	n, top, kinds := elements(&schema, strings.Fields(m.schema))
	if len(kinds) != len(m.columns) {
		t.Fatalf("%d columns for %d in %q", len(m.columns), len(kinds), m.schema)
	}
	b := []byte(magic)
	chunks := make([]columnChunk, len(kinds))
	for i, c := range m.columns {
		chunk := &chunks[i]
		*chunk = columnChunk{kind: kinds[i], codec: c.codec, data: int64(len(b))}
		for _, p := range c.pages {
			values := max(len(p.reps), len(p.defs))
			if values == 0 {
				values = m.rows
			}
			chunk.values += int64(values)
			body := append(appendRuns(appendRuns(nil, p.reps), p.defs), p.values...)
			if c.pack != nil {
				b = appendPackedPage(b, values, body, c.pack(body))
			} else {
				b = appendPage(b, c.codec, values, body)
			}
		}
		chunk.size = int64(len(b)) - chunk.data
	}
	w := &thriftWriter{}
	w.begin()
	w.int32(1, 1)
	w.list(2, kindStruct, n+1)
	w.begin()
	w.text(4, "schema")
	w.int32(5, top)
	w.end()
	w.b = append(w.b, schema.b...)
	w.int(3, int64(m.rows))
	w.list(4, kindStruct, 1)
	w.begin()
	w.list(1, kindStruct, len(chunks))
	for i, c := range chunks {
		w.begin()
		w.int(2, 0)
		w.group(3, func() {
			w.int32(1, int(c.kind))
			w.int32(4, int(c.codec))
			w.int(5, c.values)
			w.int(6, c.plain)
			w.int(7, c.size)
			w.int(9, c.data)
			w.group(12, func() { m.columns[i].stats.write(w) })
		})
		w.end()
	}
	w.int(2, 0)
	w.int(3, int64(m.rows))
	w.end()
	if m.quirks != "" {
		w.text(6, m.quirks)
	}
	if m.order > 0 {
		w.list(7, kindStruct, len(chunks))
		for range chunks {
			w.begin()
			w.group(m.order, func() {})
			w.end()
		}
	}
	w.end()
	b = append(b, w.b...)
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(w.b))), magic...)
}

func (s madeStats) write(t *thriftWriter) {
	text := func(id int, b []byte) {
		if b != nil {
			t.text(id, string(b))
		}
	}
	text(1, s.oldMax)
	text(2, s.oldMin)
	if s.nulls >= 0 {
		t.int(3, int64(s.nulls))
	}
	text(5, s.max)
	text(6, s.min)
	if s.flag != 0 {
		t.field(7, s.flag)
		t.field(8, s.flag)
	}
}

func appendString(b []byte, s string) []byte {
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
}
