package parquet

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// ChunkStats returns what the footer says about a column in a chunk. Min and Max are those of the
// whole row group. Rows is 0 if the number of NULLs is not known.
func (f *File) ChunkStats(chunk, col int) column.Stats {
	// The optimizer asks often, which counts beside the rows of a small file.
	const maxCachedChunks = 64
	if len(f.chunks) > maxCachedChunks {
		return f.readStats(chunk, col)
	}
	key := col*maxCachedChunks + chunk
	s, ok := f.stats.Load(key)
	if !ok {
		s, _ = f.stats.LoadOrStore(key, f.readStats(chunk, col))
	}
	return s.(column.Stats)
}

func (f *File) readStats(chunk, col int) column.Stats {
	n, p := f.columns[col], f.chunks[chunk]
	if n.take == magnitude {
		return n.magnitudeStats(p.n)
	}
	t := n.typ()
	s := column.Stats{Min: column.Null(t), Max: column.Null(t)}
	if !n.flat() {
		return s
	}
	rows, from := f.groups[p.group].rows, &f.groups[p.group].columns[n.leaf].stats
	nulls := f.nulls(n, from, rows)
	s.Distinct = min(max(from.distinct, 0), int64(p.n))
	switch {
	case nulls == rows:
		s.Rows, s.Nulls = int64(p.n), int64(p.n)
		return s
	case t == column.Float && n.logical != decimal: // NaN is NULL, and the footer does not count it
	case nulls == 0 || nulls > 0 && int(rows) == p.n:
		s.Rows, s.Nulls = int64(p.n), nulls
	}
	if f.quirks.badBounds || f.hasBadStrings(n) || f.hasBadDecimals(n, from) {
		return s
	}
	lo, hi := from.min, from.max
	if !f.ordered(n) {
		lo, hi = nil, nil
	}
	// The deprecated bounds of byte arrays do not have the order of decimals.
	isNumber := t == column.Int || t == column.Float
	hasOldOrder := isNumber && !n.unsigned && !n.hasDecimalBytes()
	if (lo == nil || hi == nil) && hasOldOrder {
		lo, hi = from.oldMin, from.oldMax
	}
	if min, max := n.bound(lo), n.bound(hi); min.Valid && max.Valid && min.Compare(max) <= 0 {
		s.Min, s.Max, s.Loose, s.Times = min, max, f.loose(n, from), n.notes(min.Str, max.Str, p.n)
	}
	return s
}

// hasBadStrings reports whether a column has strings whose statistics the writer is known to get
// wrong.
func (f *File) hasBadStrings(n *node) bool { return f.quirks.badStrings && n.kind == byteArrays }

// hasDecimalBytes reports whether a column has decimals that are stored as big-endian bytes.
func (n *node) hasDecimalBytes() bool { return n.logical == decimal && n.kind >= byteArrays }

// hasBadDecimals reports whether a column has such decimals, and their bounds may be wrong.
func (f *File) hasBadDecimals(n *node, s *statistics) bool {
	switch {
	case !n.hasDecimalBytes():
		return false
	case s.minExact == inexact || s.maxExact == inexact: // a prefix of the bytes is no bound
		return true
	case n.kind == byteArrays:
		return !f.quirks.binaryDecimals || len(s.min) == 0 || len(s.max) == 0
	}
	return !f.quirks.fixedDecimals
}

// nulls returns the number of NULLs of a column in a row group, or -1 if it is not known.
func (f *File) nulls(n *node, s *statistics, rows int64) int64 {
	bounded := s.min != nil || s.max != nil || s.oldMin != nil || s.oldMax != nil
	switch {
	case n.def == 0:
		return 0
	case n.def > 1 || n.repetition == required: // some writers do not count the structs that are NULL
		return -1
	case f.quirks.miscounts, f.hasBadStrings(n), s.nulls > rows, s.nulls == rows && bounded:
		return -1
	}
	return s.nulls
}

// The orders of values, by the numbers of the fields of ColumnOrder.
const (
	typeOrder  = 1
	totalOrder = 2 // IEEE 754's order of floats, which includes NaN
)

// ordered reports whether min_value and max_value of a column have the order of its type. Without
// an order they have no meaning.
func (f *File) ordered(n *node) bool {
	if n.leaf >= len(f.orders) {
		return f.quirks.ordered
	}
	return f.orders[n.leaf] == typeOrder || f.orders[n.leaf] == totalOrder
}

// loose reports whether the bounds of a column may not be values of it. Those of strings may be
// truncated unless the file says that they are not.
func (f *File) loose(n *node, s *statistics) bool {
	if n.typ() == column.String && !n.temporal() && !f.quirks.exact {
		return s.minExact != exact || s.maxExact != exact
	}
	return f.quirks.loose || s.minExact == inexact || s.maxExact == inexact
}

// longBound is the length from which a string in the footer may be truncated.
const longBound = 64

// readBound sets v to a minimum or a maximum of the footer as it is stored, if it has one.
func (n *node) readBound(v *values, b []byte) bool {
	v.reset()
	switch size := width(n.kind, n.length); {
	case b == nil || len(b) >= longBound:
		return false
	case n.kind == byteArrays:
		v.text = b
		v.add(0, len(b))
	case len(b) < max(size, 1):
		return false
	default:
		v.plain(n.kind, n.length, b, 0, 1)
		return size > 0 || n.kind == boolean
	}
	return true
}

// bound returns a minimum or a maximum of the footer, or NULL if it cannot be used.
func (n *node) bound(b []byte) column.Value {
	null := column.Null(n.typ())
	var v values
	if n.kind == int96s || n.logical == interval || n.width == typetext.WideDigits || !n.readBound(&v, b) {
		return null
	}
	if n.word != shapes.NoWord && len(b) > 8 {
		return null // one word of the units does not have the order of the decimals
	}
	if n.logical == timeOfDay && !(&typetext.Times{Digits: n.unit}).OfOneDay(v.ints[0]) {
		return null // the order of such times is not that of their strings
	}
	if n.convert(&v) != nil {
		return null
	}
	switch null.Type {
	case column.Bool:
		return column.BoolValue(v.ints[0] != 0)
	case column.Int:
		return column.IntValue(v.ints[0])
	case column.Float:
		if x, err := column.CheckedFloat(v.floats[0]); err == nil {
			return x
		}
		return null
	}
	s := string(v.text[v.start[0]:v.end[0]])
	if n.logical == date || n.logical == timestamp {
		if s[0] == '-' || s[4] != '-' { // the order of such years is not that of their strings
			return null
		}
	}
	return column.StringValue(s)
}
