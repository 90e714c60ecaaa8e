package format

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Files may differ in how they write the same column: in the case of the members of structs, and in
// the unit of durations. The values of such a file are rewritten while they are read.

// columnForm is how the values of a column are written in all files together. Its maps have places
// in lower case.
type columnForm struct {
	names     map[place]string // the names of members, as first seen
	ambiguous map[place]bool   // members whose names differ only in case within one struct
	units     units            // the finest

	scaled   bool // some file has a coarser unit
	unitless bool // some file has other values where another has durations
	unit     arrow.TimeUnit
}

func folded(p place) place { return place(strings.ToLower(string(p))) }

// add notes the members in t.
func (f *columnForm) add(at place, t sqltype.Type) {
	if t.IsList() || t.IsMap() {
		f.add(at.element(), t.Elem())
	}
	if !t.IsStruct() {
		return
	}
	own := map[place]bool{}
	for _, m := range t.Members() {
		inner := folded(at.member(m.Name))
		if _, known := f.names[inner]; !known {
			f.names[inner] = m.Name
		}
		f.ambiguous[inner] = f.ambiguous[inner] || own[inner]
		own[inner] = true
		f.add(inner, m.Type)
	}
}

// rewrite turns a part of the values of one file into its columnForm. A nil rewrite changes
// nothing.
type rewrite struct {
	factor  int64 // scales a duration
	elem    *rewrite
	members map[string]memberRewrite // keyed by the names in the file; an absent member is left out
}

type memberRewrite struct {
	label string // the name in quotes
	value *rewrite
}

// rewriteOf returns the type that a part of the type t has in the form f, and how it gets there.
// own has the units of the file.
func (f *columnForm) rewriteOf(at place, t sqltype.Type, own units) (sqltype.Type, *rewrite) {
	switch {
	case t.IsStruct():
		return f.rewriteOfStruct(at, t, own)
	case t.IsList() || t.IsMap():
		elem, inner := f.rewriteOf(at.element(), t.Elem(), own)
		if inner == nil {
			return t, nil
		} else if t.IsMap() {
			return sqltype.MapOf(t.KeyType(), elem), &rewrite{elem: inner}
		}
		return sqltype.ListOf(elem), &rewrite{elem: inner}
	}
	to, isDuration := f.units[folded(at)]
	from, hasUnit := own[at]
	switch {
	case !isDuration || t.IsUnknown():
	case !hasUnit || t.Storage != column.Int:
		f.unitless = true
	case from != to:
		f.scaled, f.unit = true, to
		return t, &rewrite{factor: int64(from.Multiplier() / to.Multiplier())}
	}
	return t, nil
}

func (f *columnForm) rewriteOfStruct(at place, t sqltype.Type, own units) (sqltype.Type, *rewrite) {
	r, changed := &rewrite{members: map[string]memberRewrite{}}, false
	var members []sqltype.Member
	for _, m := range t.Members() {
		inner := at.member(m.Name)
		name := f.names[folded(inner)]
		if f.ambiguous[folded(inner)] {
			name = m.Name
		}
		typ, value := f.rewriteOf(inner, m.Type, own)
		members = append(members, sqltype.Member{Name: name, Type: typ})
		r.members[m.Name] = memberRewrite{string(jsontext.AppendString(nil, name)), value}
		changed = changed || name != m.Name || value != nil
	}
	if !changed {
		return t, nil
	}
	return sqltype.StructOf(members...), r
}

// scale returns a duration in the finer unit.
func (r *rewrite) scale(n int64) (int64, error) {
	if n > math.MaxInt64/r.factor || n < math.MinInt64/r.factor {
		return 0, sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "the duration %d is too long for the finer unit of another file", n)
	}
	return n * r.factor, nil
}

// append appends a JSON value as r rewrites it.
func (r *rewrite) append(b []byte, value string) (_ []byte, err error) {
	if r == nil || value == "null" {
		return append(b, value...), nil
	}
	if r.factor != 0 {
		n, err := strconv.ParseInt(value, 10, 64)
		if err == nil {
			n, err = r.scale(n)
		}
		return strconv.AppendInt(b, n, 10), err
	}
	b = append(b, value[0])
	start := len(b)
	for label, part := range jsontext.Members(value) {
		inner := r.elem
		if r.members != nil {
			m, kept := r.members[jsontext.Text(label)]
			if !kept {
				continue
			}
			label, inner = m.label, m.value
		}
		if len(b) > start {
			b = append(b, ',')
		}
		if label != "" {
			b = append(append(b, label...), ':')
		}
		if b, err = inner.append(b, part); err != nil {
			return nil, err
		}
	}
	return append(b, value[len(value)-1]), nil
}

// alignedColumn is a column of a file whose values are rewritten.
type alignedColumn struct {
	kind    sqltype.Kind
	rewrite *rewrite
}

// align finds the columns of files that must be rewritten.
func (t *multiFile) align() {
	if len(t.readers) < 2 {
		return
	}
	files := make([]fileTypes, len(t.readers))
	for i, r := range t.readers {
		files[i] = fileTypes{r.Fields(), r.Kinds(), annotationsOf(r).durations()}
	}
	t.aligned = map[int]map[int]alignedColumn{}
	for col := range t.fields {
		t.alignColumn(col, files)
		t.warnOfNumbersAmongTimes(col, files)
	}
}

// warnOfNumbersAmongTimes adds a warning if a column has times in one file, and in another numbers
// without a unit.
func (t *multiFile) warnOfNumbersAmongTimes(col int, files []fileTypes) {
	times, numbers := -1, -1
	for file, f := range files {
		from, _ := t.locate(file, col)
		if from < 0 {
			continue
		}
		switch typ, _ := f.at(from); {
		case typ.Storage == column.Int:
			numbers = file
		case typ.Of.IsTime() || typ.Of == column.Time || typ.Of == column.Interval:
			times = file
		}
	}
	if times >= 0 && numbers >= 0 {
		t.warnings = append(t.warnings,
			fmt.Sprintf("column %s has times in %s and numbers in %s, which are read as text", t.fields[col].Name, t.names[times], t.names[numbers]))
	}
}

// fileTypes are the types of the columns of a file.
type fileTypes struct {
	fields    []column.Field
	kinds     sqltype.Kinds
	durations map[string]units
}

func (f fileTypes) at(col int) (sqltype.Type, units) {
	return sqltype.NewType(f.fields[col].Type, f.kinds.At(col)), f.durations[f.fields[col].Name]
}

func (t *multiFile) alignColumn(col int, files []fileTypes) {
	form := &columnForm{names: map[place]string{}, ambiguous: map[place]bool{}, units: units{}}
	seen := map[sqltype.Type]bool{} // most files have the same
	for file, f := range files {
		if from, _ := t.locate(file, col); from >= 0 {
			typ, own := f.at(from)
			if typ.IsNested() && !seen[typ] {
				seen[typ] = true
				form.add("", typ)
			}
			for at, unit := range own {
				form.units[folded(at)] = max(form.units[folded(at)], unit)
			}
		}
	}
	if len(seen) == 0 && len(form.units) == 0 {
		return
	}
	byType, byFile := map[sqltype.Type]alignedColumn{}, map[int]alignedColumn{}
	for file, f := range files {
		if from, _ := t.locate(file, col); from >= 0 {
			typ, own := f.at(from)
			c, known := byType[typ]
			if !known || len(form.units) > 0 {
				to, r := form.rewriteOf("", typ, own)
				c = alignedColumn{to.Kind, r}
				byType[typ] = c
			}
			if c.rewrite != nil {
				byFile[file], t.aligned[col] = c, byFile
			}
		}
	}
	if form.scaled {
		t.warnings = append(t.warnings,
			fmt.Sprintf("column %s: the files have durations in different units, and all are read as %s", t.fields[col].Name, unitNames[form.unit]))
	}
	if form.unitless {
		t.warnings = append(t.warnings,
			fmt.Sprintf("column %s: only some of the files have durations there, so the values of the others may have another unit",
				t.fields[col].Name))
	}
}

// alignedReader is a file with one column that is rewritten.
type alignedReader struct {
	Reader
	*rewrite
}

func (r alignedReader) ReadColumn(ctx context.Context, chunk, col int, b *column.Builder) (err error) {
	own := column.NewBuilder(b.Type(), nil)
	if err := r.Reader.ReadColumn(ctx, chunk, col, own); err != nil {
		return err
	}
	a := own.Finish()
	var text []byte
	for i := range a.N {
		v := a.Value(i)
		switch {
		case !v.Valid:
		case v.Type == column.Int:
			v.Int, err = r.scale(v.Int)
		default:
			text, err = r.append(text[:0], v.Str)
			v.Str = string(text)
		}
		if err != nil {
			return fmt.Errorf("column %s: %w", r.Fields()[col].Name, err)
		}
		b.Append(v)
	}
	return nil
}
