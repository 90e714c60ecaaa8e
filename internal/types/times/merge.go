package times

import (
	"math"
	"slices"
)

// Merge returns a Scale for the values of some scales, at least one, and for some more strings.
// It returns nil if there is none.
func Merge(scales []*Scale, texts []string) *Scale {
	first := scales[0]
	if slices.ContainsFunc(scales, func(s *Scale) bool { return s.OfLengths() }) {
		return mergeLengths(scales, texts)
	}
	all := &Scale{Unit: first.Unit, Lo: math.MaxInt64, Hi: math.MinInt64}
	var ends []Time
	var odd []string
	for _, s := range scales {
		if (!s.Whole() || !first.Whole()) && (len(texts) > 0 || !slices.Equal(s.Forms, first.Forms)) {
			return nil
		}
		all.Unit = all.Unit.Common(s.Unit)
		all.addForms(s.Forms...)
		ends = append(ends, s.Unit.Time(s.Lo), s.Unit.Time(s.Hi))
		odd = slices.Concat(odd, s.Below, s.Above)
	}
	for _, text := range texts {
		t, isTime := Parse(text, 0)
		switch {
		case len(text) > maxTail, !isTime && !isPlainNonTime(text):
			return nil
		case !isTime:
			odd = append(odd, text)
			continue
		case all.formOf(t, text) < 0:
			all.addForms(formOf(text))
		}
		all.Unit = all.Unit.Common(UnitOf(t.Sec%daySeconds*1e9 + int64(t.Nano)))
		ends = append(ends, t)
	}
	if len(all.Forms) > maxForms || !all.include(ends...) || !all.place(odd) {
		return nil
	}
	slices.SortStableFunc(all.Forms, compareForms)
	return all
}

// mergeLengths is Merge for scales of which some are of lengths.
func mergeLengths(scales []*Scale, texts []string) *Scale {
	first := scales[0]
	isOther := func(s *Scale) bool { return s != first }
	isLacking := func(text string) bool {
		_, _, ok := first.Find(text)
		return !ok
	}
	if slices.ContainsFunc(scales, isOther) || slices.ContainsFunc(texts, isLacking) {
		return nil
	}
	return first
}

func (s *Scale) addForms(forms ...Form) {
	for _, f := range forms {
		if !slices.Contains(s.Forms, f) {
			s.Forms = append(s.Forms, f)
		}
	}
}

// formOf returns a form that writes a time as text.
func formOf(text string) Form {
	var r Reader
	if _, ok := r.Read([]byte(text)); ok {
		return r.Form
	}
	return Form{Tail: text}
}

// formOf returns the code of a form of s that writes t as text, or -1.
func (s *Scale) formOf(t Time, text string) int {
	var b [48]byte
	return slices.IndexFunc(s.Forms, func(f Form) bool { return string(f.Append(b[:0], t)) == text })
}

// Find returns the number and the code for which AppendText appends text. ok is false if s lacks
// it.
func (s *Scale) Find(text string) (n int64, code int, ok bool) {
	if s.OfLengths() {
		iv, _ := ParseInterval(text)
		n = int64(iv.Days)*DayMicros + iv.Micros
		var b [48]byte
		return n, 0, n >= s.Lo && n <= s.Hi && string(s.appendLength(b[:0], n)) == text
	}
	n, ok = s.Number(text)
	if n >= s.Lo && n <= s.Hi {
		code = s.formOf(s.Unit.Time(n), text)
	}
	return n, code, ok && code >= 0
}
