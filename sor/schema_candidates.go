package sor

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// chooseTypes changes inferred types as the options thousands and auto_type_candidates say. Such a
// type then counts as given, so the sample should have all rows.
func (s *sample) chooseTypes(o *Options, l *Layout, fields []column.Field, typed []bool) {
	if !o.SQL.ChoosesTypes() {
		return
	}
	const times = readoptions.Dates | readoptions.Timestamps | readoptions.TimesOfDay
	allows, file := o.SQL.Candidates.Allows, s.fileNotes(o, l)
	for i, f := range fields {
		if typed[i] {
			continue
		}
		t, n := f.Type, s.notesOf(i)|o.notesOf(i)|file
		switch {
		case o.SQL.Thousands && n.areGroupedNumbers():
			t = column.Float
			if n.amount().Whole {
				t = column.Int
			}
		case n.kind().Of != column.NoKind && o.SQL.Candidates != 0:
			t, typed[i] = column.String, true
		case t == column.String:
			typed[i] = !allows(times)
		}
		if t == column.Int && !allows(readoptions.Integers) {
			t = column.Float
		}
		if t == column.Float && !allows(readoptions.Fractions) {
			t = column.String
		}
		if t == column.Bool && !allows(readoptions.Booleans) {
			t = column.String
		}
		fields[i].Type, typed[i] = t, typed[i] || t != f.Type
	}
}

// areGroupedNumbers reports whether a column has numbers with separators of thousands, and without
// units or leading zeros.
func (n notes) areGroupedNumbers() bool {
	const others, points = hasText | hasUnit | hasZero | hasLong, hasPoint | hasComma
	return n&others == 0 && n&(hasAmount|hasDoubtful) != 0 && n&points != points
}
