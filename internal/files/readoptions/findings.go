package readoptions

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Place is where a row is. Older nodes send none, so Line may be 0.
type Place struct {
	File   string `json:",omitempty"` // set if there are several
	Line   int64  // counts from 1
	Offset int64
}

// Change counts the values of a column that fit its type only with a loss.
type Change struct {
	Column, Effect, Example string
	Values                  int64
	First                   Place // of the Example
}

// Class is a set of values. Each includes those before it.
type Class uint8

// The values of Class.
const (
	IntegerClass Class = iota + 1 // of 64 bits
	NumberClass                   // that a DOUBLE holds with all digits
	TextClass
)

// Mismatch describes the values of a column that did not fit its type, and became NULL.
type Mismatch struct {
	First Place
	Class Class // the narrowest that has them all
}

// Findings are what the conversions of a read have to report.
type Findings struct {
	Changes   []Change
	TypeNames map[string]string // see Converter.TypeName; keyed by the columns with mismatches

	// InTable has the names in the table for those columns of an Insert that have its types.
	InTable map[string]string `json:",omitempty"`

	// The keys of these are the positions of columns.
	Mismatches map[int]Mismatch `json:",omitempty"`
	Altered    map[int]Place    `json:",omitempty"` // the places of sor.Report.Altered

	// Nulls has the first NULL of each column that is NOT NULL in the Destination, by its name.
	Nulls map[string]Place `json:",omitempty"`

	Times InferredTimes `json:",omitzero"` // Add leaves it as it is
}

// Count counts values of a Change, and returns it. If it is new, the caller must give it an Example
// and a place.
func (f *Findings) Count(column, effect string, values int64) (c *Change, isNew bool) {
	i := slices.IndexFunc(f.Changes, func(c Change) bool { return c.Column == column && c.Effect == effect })
	isNew = i < 0
	if isNew {
		i = len(f.Changes)
		f.Changes = append(f.Changes, Change{Column: column, Effect: effect})
	}
	f.Changes[i].Values += values
	return &f.Changes[i], isNew
}

// NameType sets one of the TypeNames.
func (f *Findings) NameType(column, name string) {
	if f.TypeNames == nil {
		f.TypeNames = map[string]string{}
	}
	f.TypeNames[column] = name
}

// AddMismatch adds to the Mismatch of a column. The earlier place stays.
func (f *Findings) AddMismatch(col int, m Mismatch) {
	if f.Mismatches == nil {
		f.Mismatches = map[int]Mismatch{}
	}
	known, ok := f.Mismatches[col]
	if ok && known.First.Line <= m.First.Line {
		m.First = known.First
	}
	f.Mismatches[col] = Mismatch{m.First, max(m.Class, known.Class)}
}

// AddAltered notes the place of an altered number, unless the column has one.
func (f *Findings) AddAltered(col int, at Place) {
	if f.Altered == nil {
		f.Altered = map[int]Place{}
	}
	if _, known := f.Altered[col]; !known {
		f.Altered[col] = at
	}
}

// AddNull notes the place of a NULL, unless the column has one.
func (f *Findings) AddNull(column string, at Place) {
	if f.Nulls == nil {
		f.Nulls = map[string]Place{}
	}
	if _, known := f.Nulls[column]; !known {
		f.Nulls[column] = at
	}
}

// FirstNull returns the earliest of the Nulls. Without one, column is "".
func (f *Findings) FirstNull() (column string, first Place) {
	for _, name := range slices.Sorted(maps.Keys(f.Nulls)) {
		at := f.Nulls[name]
		order := cmp.Or(cmp.Compare(at.File, first.File), cmp.Compare(at.Line, first.Line), int(at.Offset-first.Offset))
		if column == "" || order < 0 {
			column, first = name, at
		}
	}
	return column, first
}

// After returns the place that p has if some more lines come before it.
func (p Place) After(lines int64) Place {
	if p.Line > 0 {
		p.Line += lines
	}
	return p
}

// Add adds the findings of later rows, whose lines count from the end of some others.
func (f *Findings) Add(later Findings, lines int64) {
	for _, c := range later.Changes {
		if own, isNew := f.Count(c.Column, c.Effect, c.Values); isNew {
			own.Example, own.First = c.Example, c.First.After(lines)
		}
	}
	for column, name := range later.TypeNames {
		f.NameType(column, name)
	}
	for col, m := range later.Mismatches {
		f.AddMismatch(col, Mismatch{m.First.After(lines), m.Class})
	}
	for col, at := range later.Altered {
		f.AddAltered(col, at.After(lines))
	}
	for column, at := range later.Nulls {
		f.AddNull(column, at.After(lines))
	}
}

// HasPlaces reports whether f refers to any row.
func (f *Findings) HasPlaces() bool {
	return len(f.Changes)+len(f.Mismatches)+len(f.Altered)+len(f.Nulls) > 0
}

// MapPlaces replaces each known place by what move makes of it.
func (f *Findings) MapPlaces(move func(Place) Place) {
	for i, c := range f.Changes {
		if c.First.Line > 0 {
			f.Changes[i].First = move(c.First)
		}
	}
	for col, m := range f.Mismatches {
		f.Mismatches[col] = Mismatch{move(m.First), m.Class}
	}
	for col, at := range f.Altered {
		f.Altered[col] = move(at)
	}
	for column, at := range f.Nulls {
		f.Nulls[column] = move(at)
	}
}

// ClassOf returns the narrowest Class that has the value of a field.
func ClassOf(field string) Class {
	const floatDigits = 15
	field = strings.TrimSpace(field)
	if strings.Trim(field, "+-.0123456789") != "" { // the errors of strconv are slow
		return TextClass
	}
	if _, err := strconv.ParseInt(field, 10, 64); err == nil {
		return IntegerClass
	}
	if _, err := strconv.ParseFloat(field, 64); err == nil && len(field) <= floatDigits+len(".") {
		return NumberClass
	}
	return TextClass
}
