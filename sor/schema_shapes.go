package sor

import (
	"errors"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// With Options.ForTable, a column of a JSON file whose values are objects and arrays gets the shape
// of all of them. Each part finds that of its own rows, and the running total widens these in the
// order of the parts, so that the members of a struct have the order of the file.

// findsShape reports whether column j may still get a shape.
func (w *worker) findsShape(j int) bool {
	s := w.rd.schema
	return s.Layout.Format == JSON && s.Kinds != nil && w.types[j] == column.String && !w.unused[j] &&
		(!w.tally.plain[j] && !s.Typed[j] || w.kinds[j] == column.Nested) && !w.o.shapeless(j)
}

// addShape widens the shape of column j by a field.
func (w *worker) addShape(j int, text []byte) {
	if len(text) > 0 && (text[0] == '{' || text[0] == '[') {
		w.tally.shape(j).Add(unsafe.String(&text[0], len(text)))
	}
}

// addShapes widens the shapes by the rows of the vector.
func (w *worker) addShapes(v *vector) {
	for j := range w.types {
		if !w.findsShape(j) {
			continue
		}
		place, stride := v.column(j), 2*v.stride
		for i := range v.n {
			w.addShape(j, v.buf[place[i*stride]+2:place[i*stride+1]])
		}
		if w.o.LendsNested && w.tally.shapes[j] != nil {
			w.rd.shaped.LoadOrStore(j, true)
		}
	}
}

var errShaped = errors.New("nested values get no large dictionary")

// growDictOf reserves memory for the dictionary of a column. That of nested values, which the table
// takes apart, pays only while it is small.
func (rd *reader) growDictOf(col int, bytes int64) error {
	const small = 1 << 20
	if _, shaped := rd.shaped.Load(col); shaped && bytes > small {
		return errShaped
	}
	if rd.dictMemory == nil {
		return nil
	}
	return rd.dictMemory.Grow(bytes)
}

// shape returns the shape of a column in the rows so far.
func (t *tally) shape(col int) *shapes.Tree {
	if t.shapes == nil {
		t.shapes = map[int]*shapes.Tree{}
	}
	if t.shapes[col] == nil {
		t.shapes[col] = &shapes.Tree{}
	}
	return t.shapes[col]
}

// addShapes widens the types of the report by those of the next part.
func (s *runningTotal) addShapes(t *tally) {
	r := s.report
	for col, tree := range t.shapes {
		old := sqltype.Unknown
		if k := s.shapes.At(col); k.IsNested() {
			old = k.Type()
		}
		s.shapes.Set(col, shapes.Widen(old, tree.Type()).Kind)
		r.SetType(col, s.shapes.At(col).Type())
	}
	for col, k := range s.shapes {
		if k.IsNested() && !r.Nested[col] && r.Kinds[col] != column.Nested {
			s.shapes[col] = sqltype.Kind{}
			delete(r.Types, col)
		}
	}
}
