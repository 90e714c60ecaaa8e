package sqltype

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/times"
)

// A spelling says how a column reads 01/02/2024 and 1.250, which the name of its type does not. It
// has some words for each date, timestamp, interval and amount in the type, with commas between
// these parts: "dmy yy, comma whole" is one for STRUCT(day DATE, count AMOUNT).

// spellingWords has what each word says. A date has several orders if it is unclear.
var spellingWords = [...]struct {
	word  string
	order times.Order
	point byte
	whole bool
	days  bool
}{
	{word: "dmy", order: times.DayFirst}, {word: "mdy", order: times.MonthFirst},
	{word: "ymd", order: times.YearFirst}, {word: "yy", order: times.ShortYears},
	{word: "point", point: '.'}, {word: "comma", point: ','}, {word: "whole", whole: true},
	{word: "days", days: true},
}

// HasSpelledValues reports whether k or a part of it is a time, an interval or an amount. Their
// values keep the text that they came with.
func (k Kind) HasSpelledValues() bool {
	return k.Type().HasScalar(func(t Type) bool {
		return t.takesSpelling() || t.Of == column.Time
	})
}

func (t Type) takesSpelling() bool {
	return t.Of.IsTime() || t.Of == column.Interval || t.Of == column.Amount
}

// mapSpelled returns t with f of each part that takes a spelling, from left to right.
func (t Type) mapSpelled(f func(Type) Type) Type {
	switch {
	case t.IsList() || t.IsMap() || t.IsStruct():
		return t.mapParts(func(part Type) Type { return part.mapSpelled(f) })
	case t.takesSpelling():
		return f(t)
	}
	return t
}

// Spelling returns the spelling of t, or "" if it would have no words.
func (t Type) Spelling() string {
	var parts []string
	t.mapSpelled(func(part Type) Type {
		var words []string
		for _, w := range spellingWords {
			hasPoint := w.point != 0 && part.Point == w.point
			if part.Order&w.order != 0 || hasPoint || w.whole && part.Whole || w.days && part.Days {
				words = append(words, w.word)
			}
		}
		parts = append(parts, strings.Join(words, " "))
		return part
	})
	if strings.Join(parts, "") == "" {
		return ""
	}
	return strings.Join(parts, ", ")
}

// WithSpelling returns t, which has no spelling, with one. ok is false unless Spelling would return
// that text for the result.
func (t Type) WithSpelling(spelling string) (_ Type, ok bool) {
	rest := spelling
	t = t.mapSpelled(func(part Type) Type {
		var words string
		words, rest, _ = strings.Cut(rest, ",")
		for _, w := range spellingWords {
			switch {
			case !slices.Contains(strings.Fields(words), w.word):
			case part.Of.IsTime():
				part.Order |= w.order
			case part.Of == column.Interval:
				part.Days = w.days
			default:
				part.Point, part.Whole = max(part.Point, w.point), w.whole
			}
		}
		return part
	})
	return t, t.Spelling() == spelling
}
