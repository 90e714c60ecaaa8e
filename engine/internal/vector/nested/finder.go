package nested

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Finder follows a path from some rows of a nested array, or of a child of one, to their parts.
type Finder struct {
	a       *column.Array // the array that the path has reached
	rows    []int32       // positions in a; undefined where missing is set
	missing []bool
	rest    jsontext.Path // the steps within the texts of a
	part    vector.Vec
}

// Begin starts at some rows of a. Those that are missing, which may be nil, have no parts.
func (f *Finder) Begin(a *column.Array, rows []int32, missing []bool) {
	f.a, f.rows, f.rest = a, append(f.rows[:0], rows...), nil
	f.missing = append(f.missing[:0], make([]bool, len(rows))...)
	copy(f.missing, missing)
	if a.N == 0 {
		f.loseAll()
	}
}

func (f *Finder) loseAll() {
	f.a = column.NewNulls(1)
	clear(f.rows)
}

// enter goes on to a child.
func (f *Finder) enter(child *column.Array) {
	f.a = child
	if child.N == 0 {
		f.loseAll()
	}
}

// Follow goes along a path.
func (f *Finder) Follow(path jsontext.Path) {
	for k, step := range path {
		switch member := slices.Index(f.a.Names, step.Key); {
		case f.a.JSON:
			f.rest = path[k:]
			return
		case step.Array && f.a.Layout == column.List:
			f.Index(func(int) int64 { return step.Index })
		case !step.Array && f.a.Layout == column.Map:
			f.key(step.Key)
		case !step.Array && member >= 0:
			f.enter(f.a.Children[member])
		default:
			f.loseAll()
		}
	}
}

// Index goes from each list to one of its elements. index returns its jsontext.Step.Index.
func (f *Finder) Index(index func(i int) int64) {
	off := f.a.Off
	for i, row := range f.rows {
		n, at := int64(off[row+1]-off[row]), index(i)
		at += n & (at >> 63)
		found := uint64(at) < uint64(n)
		next := off[row] + int32(at)
		if !found {
			next = 0
		}
		f.rows[i], f.missing[i] = next, f.missing[i] || !found
	}
	f.enter(f.a.Children[0])
}

// key goes from each map to the value of a key.
func (f *Finder) key(key string) {
	keys := f.a.Children[0]
	if keys.Layout != column.Code8 {
		f.Key(func(int) string { return key })
		return
	}
	code, known := keys.Dict.Find(key)
	if !known || code > 0xff {
		f.loseAll()
		return
	}
	off := f.a.Off
	for i, row := range f.rows {
		at := slices.Index(keys.C8[off[row]:off[row+1]], uint8(code))
		f.moveTo(i, off[row]+int32(at), at >= 0)
	}
	f.enter(f.a.Children[1])
}

// Key is Index for maps.
func (f *Finder) Key(key func(i int) string) {
	keys, off := f.a.Children[0], f.a.Off
	for i, row := range f.rows {
		at, wanted := off[row], key(i)
		for at < off[row+1] && keys.Text(int(at)) != wanted {
			at++
		}
		f.moveTo(i, at, at < off[row+1])
	}
	f.enter(f.a.Children[1])
}

func (f *Finder) moveTo(i int, row int32, ok bool) {
	f.rows[i] = row
	if !ok {
		f.rows[i], f.missing[i] = 0, true
	}
}

// Load makes out the parts, as values of the type t. out.Lost has the parts of another type, and
// those in broken JSON.
func (f *Finder) Load(out *vector.Vec, t *sqltype.Type) {
	if f.rest == nil {
		Load(out, f.a, 0, 0, nonNil(f.rows), t)
	} else {
		f.search(out, t)
	}
	if slices.Contains(f.missing, true) {
		out.AddNulls(f.missing)
		out.Lost = slices.DeleteFunc(out.Lost, func(i int32) bool { return f.missing[i] })
	}
}

func nonNil(rows []int32) []int32 {
	if rows == nil {
		return []int32{}
	}
	return rows
}

// search is Load for parts of JSON texts.
func (f *Finder) search(out *vector.Vec, t *sqltype.Type) {
	out.Reset(t.Storage, len(f.rows))
	out.Borrowed = t.Storage == column.String
	for i, row := range f.rows {
		part, broken := "", false
		if !f.missing[i] && !f.a.IsNull(int(row)) {
			part, _, broken = f.rest.Search(f.a.Text(int(row)))
		}
		if !Set(out, i, part, t) || broken {
			out.Lose(i)
		}
	}
}

// Texts returns the JSON texts of the parts. It has "" for one that is missing, null or in broken
// JSON. They are valid until the next call of f, and count as Borrowed.
func (f *Finder) Texts(out *vector.Vec) ([]string, error) {
	if err := out.Take(int(vector.WeightOf(f.a, f.rows))); err != nil {
		return nil, err
	}
	f.Load(&f.part, &sqltype.AnyJSON)
	texts := f.part.Strings()
	for i, null := range f.part.Null {
		if null {
			texts[i] = ""
		}
	}
	return texts, nil
}

// LoadDigits gives v, which Load has made of the parts as FLOATs, the digits that these lack.
func (f *Finder) LoadDigits(v *vector.Vec) {
	if f.a.Type == column.Float && f.a.Spelling == nil {
		return
	}
	f.Load(&f.part, &sqltype.AnyJSON)
	for i, text := range f.part.Strings() {
		if x, ok := ParseDecimal(text); ok && x.Str != "" && !v.IsNull(i) {
			v.SetDigits(i, x.Str)
		}
	}
}

// LoadLengths makes out the number of elements or entries of each part, or NULL if it has none.
func (f *Finder) LoadLengths(out *vector.Vec) {
	f.Load(&f.part, &sqltype.AnyJSON)
	out.Reset(column.Int, len(f.rows))
	out.AddNulls(f.part.Null)
	Lengths(out, &f.part)
}

// Lengths sets the rows of out that are not NULL to the number of elements or entries in v. It
// loses those that are neither lists nor maps.
func Lengths(out, v *vector.Vec) {
	if v.IsNested() && v.Nested.Layout != column.Struct {
		off := v.Nested.Off
		for i, row := range v.Nested.Rows {
			out.Int[i] = int64(off[row+1] - off[row])
		}
		return
	}
	for i, s := range v.Strings() {
		switch {
		case out.IsNull(i):
		case jsontext.BeginsNested(s):
			out.Int[i] = jsontext.Len(s)
		default:
			out.Lose(i)
		}
	}
}
