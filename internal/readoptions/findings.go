package readoptions

import "slices"

// Change counts the values of a column that fit its type only with a loss.
type Change struct {
	Column, Effect, Example string
	Values                  int64
}

// Findings are what the conversions of a read have to report.
type Findings struct {
	Changes   []Change
	TypeNames map[string]string // see Converter.TypeName; keyed by the columns with mismatches
}

// Count counts a Change. The first example stays.
func (f *Findings) Count(column, effect string, values int64, example func() string) {
	i := slices.IndexFunc(f.Changes, func(c Change) bool { return c.Column == column && c.Effect == effect })
	if i < 0 {
		i, f.Changes = len(f.Changes), append(f.Changes, Change{Column: column, Effect: effect, Example: example()})
	}
	f.Changes[i].Values += values
}

// NameType sets one of the TypeNames.
func (f *Findings) NameType(column, name string) {
	if f.TypeNames == nil {
		f.TypeNames = map[string]string{}
	}
	f.TypeNames[column] = name
}

// Add adds the findings of later rows.
func (f *Findings) Add(later Findings) {
	for _, c := range later.Changes {
		f.Count(c.Column, c.Effect, c.Values, func() string { return c.Example })
	}
	for column, name := range later.TypeNames {
		f.NameType(column, name)
	}
}
