package times

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/bits"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/codec"
)

// Scale gives each value of a column or an expression a number. The numbers have the order and the
// equality of the keys. Times count in Unit from Lo to Hi, and non-time strings have the numbers
// just below and above. A Scale never changes.
type Scale struct {
	Unit   Unit
	Lo, Hi int64
	// Forms has the forms of the times. If there are several, a text needs a code beside its
	// number.
	Forms        []Form
	Below, Above []string // the non-time strings, sorted
}

// ScaleOf returns the Scale of the chunks of a column. It returns nil if there is none: if a chunk
// has strings, if there are too many forms, or if a non-time string stands among the times.
func ScaleOf(chunks []*Notes) *Scale {
	s := &Scale{Unit: Day, Lo: math.MaxInt64, Hi: math.MinInt64}
	var forms []Form
	for _, n := range chunks {
		if n == nil || n.Unit == 0 || len(forms) > maxForms {
			return nil
		}
		s.Unit = min(s.Unit, n.Unit)
		forms = addForms(forms, n.Forms)
	}
	var odd []string
	var spelled []Time
	for _, f := range forms {
		t, isTime := Parse(f.Tail, 0)
		switch {
		case !f.Verbatim():
		case isTime:
			spelled, s.Unit = append(spelled, t), min(s.Unit, UnitOf(t.Sec%daySeconds*1e9+int64(t.Nano)))
		case isPlainNonTime(f.Tail):
			odd = append(odd, f.Tail)
			continue
		default:
			return nil
		}
		s.Forms = append(s.Forms, f)
	}
	for _, n := range chunks {
		if n.Lo <= n.Hi && !s.include(n.Unit.Time(n.Lo), n.Unit.Time(n.Hi)) {
			return nil
		}
	}
	if len(forms) > maxForms || s.Lo > s.Hi || !s.include(spelled...) || !s.place(odd) {
		return nil
	}
	slices.SortStableFunc(s.Forms, compareForms)
	return s
}

// compareForms orders forms by their strings for one instant.
func compareForms(f, g Form) int { return bytes.Compare(f.Append(nil, Time{}), g.Append(nil, Time{})) }

// isPlainNonTime reports whether s is its own key in every Order, and no time of day, which some
// functions take.
func isPlainNonTime(s string) bool {
	_, isTime := inAnyOrder(s)
	return !isTime && Key(s, 0) == s && !strings.HasPrefix(strings.TrimLeft(strings.TrimLeft(s, " -"), "0123456789"), ":")
}

// include widens the bounds. It returns false if a time has no number.
func (s *Scale) include(ts ...Time) bool {
	for _, t := range ts {
		n, ok := s.Unit.Number(t)
		if !ok || t.Sec < firstSec || t.Sec > lastSec {
			return false
		}
		s.Lo, s.Hi = min(s.Lo, n), max(s.Hi, n)
	}
	return true
}

// place puts non-time strings below and above the times. It returns false if one stands among them.
func (s *Scale) place(odd []string) bool {
	if len(odd) == 0 {
		return true
	}
	slices.Sort(odd)
	odd = slices.Compact(odd)
	below, _ := slices.BinarySearch(odd, string(Full.Append(nil, s.Unit.Time(s.Lo))))
	s.Below, s.Above = odd[:below], odd[below:]
	return len(odd) <= maxForms && (len(s.Above) == 0 || s.Above[0] > string(Full.Append(nil, s.Unit.Time(s.Hi))))
}

// Between returns a Scale for the times from lo to hi, rounded down to u, or nil if they have no
// numbers.
func Between(lo, hi Time, u Unit, f Form) *Scale {
	s := &Scale{Unit: u, Lo: math.MaxInt64, Hi: math.MinInt64, Forms: []Form{f}}
	if !s.include(lo, hi) || u.Time(s.Lo).Sec < firstSec {
		return nil
	}
	return s
}

// In is Between for the times of s.
func (s *Scale) In(u Unit, f Form) *Scale { return Between(s.Unit.Time(s.Lo), s.Unit.Time(s.Hi), u, f) }

// WithOddOf returns s, which may be nil, with the non-time strings of o. It returns nil if one of
// them would stand among the times.
func (s *Scale) WithOddOf(o *Scale) *Scale {
	if s == nil {
		return nil
	}
	with := *s
	if !with.place(slices.Concat(o.Below, o.Above)) {
		return nil
	}
	return &with
}

// With returns a Scale for the values of s and o, or nil. Both must be Ordered, and so is the
// result.
func (s *Scale) With(o *Scale) *Scale {
	if s.OfLengths() && s == o {
		return s
	}
	both := s.In(s.Unit.Common(o.Unit), s.Forms[0])
	if both == nil || s.Forms[0] != o.Forms[0] || !both.include(o.Unit.Time(o.Lo), o.Unit.Time(o.Hi)) ||
		!both.place(slices.Concat(s.Below, s.Above, o.Below, o.Above)) || !both.Ordered() {
		return nil
	}
	return both
}

// Keys returns the Scale with the same numbers whose strings are the keys.
func (s *Scale) Keys() *Scale {
	keys := *s
	keys.Forms = []Form{Full}
	return &keys
}

// First returns the least number, of a time or a non-time string.
func (s *Scale) First() int64 { return s.Lo - int64(len(s.Below)) }

// Last returns the greatest number.
func (s *Scale) Last() int64 { return s.Hi + int64(len(s.Above)) }

// CodeBits returns the number of bits that the code of a form needs.
func (s *Scale) CodeBits() int64 { return int64(bits.Len(uint(len(s.Forms) - 1))) }

// Pack returns a number and the code of its form as one number.
func (s *Scale) Pack(n int64, code int) int64 {
	if len(s.Forms) == 1 {
		return n
	}
	return (n-s.First())<<s.CodeBits() + int64(code)
}

// IsShort reports whether s, which may be nil, has so few numbers that a table can list them all.
func (s *Scale) IsShort() bool { return s != nil && s.Last()-s.First() < 1<<18 }

// HasOdd reports whether there are non-time strings.
func (s *Scale) HasOdd() bool { return len(s.Below)+len(s.Above) > 0 }

// Infinite reports whether infinity or -infinity is among these.
func (s *Scale) Infinite() bool {
	return slices.Contains(s.Below, "-infinity") || slices.Contains(s.Above, "infinity")
}

// Without returns s without some of its non-time strings.
func (s *Scale) Without(drop func(string) bool) *Scale {
	less := *s
	less.Below, less.Above = slices.DeleteFunc(slices.Clone(s.Below), drop), slices.DeleteFunc(slices.Clone(s.Above), drop)
	return &less
}

// Whole reports whether the strings are times, and not only their years or months.
func (s *Scale) Whole() bool { return s.Forms[0].Verbatim() || s.Forms[0].HasDay() }

// Ordered reports whether the numbers have the order and the equality of the strings.
func (s *Scale) Ordered() bool {
	return len(s.Forms) == 1 && s.Forms[0].ordered() && s != Durations &&
		(len(s.Below) == 0 || s.Text(s.Lo-1) < s.Text(s.Lo)) && (len(s.Above) == 0 || s.Text(s.Hi) < s.Text(s.Hi+1))
}

// Ranked reports whether the strings of every instant have the order of their codes.
func (s *Scale) Ranked() bool {
	for i, f := range s.Forms {
		for _, g := range s.Forms[:i] {
			switch {
			case f.Verbatim() || g.Verbatim(),
				f.Ahead != g.Ahead && (f.T != g.T || f.Slash != g.Slash || !f.HasClock() || !g.HasClock()),
				f.Ahead == g.Ahead && f.Tail != g.Tail && f.Digits != g.Digits:
				return false
			}
		}
	}
	return true
}

// AppendText appends the text for a number and the code of its form.
func (s *Scale) AppendText(dst []byte, w *Writer, n int64, code int) []byte {
	switch {
	case s.OfLengths():
		return s.appendLength(dst, n)
	case n < s.Lo && n >= s.First():
		return append(dst, s.Below[n-s.First()]...)
	case n > s.Hi && n <= s.Last():
		return append(dst, s.Above[n-s.Hi-1]...)
	}
	return w.Append(dst, &s.Forms[code], s.Unit.Time(n))
}

// Text returns the string of a number in the first form.
func (s *Scale) Text(n int64) string { return string(s.AppendText(nil, &Writer{}, n, 0)) }

// Search returns the least number whose text is not below text, or one after the last, and whether
// its text is the same. s must be Ordered.
func (s *Scale) Search(text string) (n int64, equal bool) {
	var w Writer
	var b [40]byte
	if n, ok := s.Number(text); ok && string(s.AppendText(b[:0], &w, n, 0)) == text {
		return n, true
	}
	n = s.First()
	for end := s.Last() + 1; n < end; {
		if mid := n + (end-n)/2; string(s.AppendText(b[:0], &w, mid, 0)) < text {
			n = mid + 1
		} else {
			end = mid
		}
	}
	return n, n <= s.Last() && s.Text(n) == text
}

// Number returns the number of a time or a non-time string. ok is false if it is beyond s.
func (s *Scale) Number(text string) (n int64, ok bool) {
	if i, ok := slices.BinarySearch(s.Below, text); ok {
		return s.First() + int64(i), true
	}
	i, ok := slices.BinarySearch(s.Above, text)
	if t, isTime := Parse(text, 0); isTime && !ok { // an earlier release may have stored a time as a non-time
		n, ok = s.Unit.Number(t)
		return n, ok && n >= s.Lo && n <= s.Hi
	}
	return s.Hi + 1 + int64(i), ok
}

// Bounds returns the least and the greatest number of a chunk of the column.
func (s *Scale) Bounds(n *Notes) (lo, hi int64) {
	if lo, hi = n.Lo, n.Hi; lo <= hi {
		lo, hi = lo*int64(n.Unit/s.Unit), hi*int64(n.Unit/s.Unit)
	}
	for _, f := range n.Forms {
		if f.Verbatim() {
			at, _ := s.Number(f.Tail)
			lo, hi = min(lo, at), max(hi, at)
		}
	}
	return lo, hi
}

// Encode returns s as bytes, so that it can be a constant of a plan.
func (s *Scale) Encode() string {
	b := binary.AppendVarint(binary.AppendVarint(binary.AppendVarint(make([]byte, 0, 48), int64(s.Unit)), s.Lo), s.Hi)
	b = appendForms(b, s.Forms)
	for _, odd := range [...][]string{s.Below, s.Above} {
		b = binary.AppendUvarint(b, uint64(len(odd)))
		for _, text := range odd {
			b = codec.AppendText(b, text)
		}
	}
	return string(b)
}

// DecodeScale is the inverse of Encode.
func DecodeScale(encoded string) (*Scale, error) {
	r := &codec.Reader{B: []byte(encoded)}
	texts := func() (odd []string) {
		for n := r.Count(maxForms); n > 0 && r.Err == nil; n-- {
			odd = append(odd, r.Text())
		}
		return odd
	}
	s := &Scale{Unit: Unit(r.Varint()), Lo: r.Varint(), Hi: r.Varint(), Forms: readForms(r), Below: texts(), Above: texts()}
	if !s.Unit.Valid() || len(s.Forms) == 0 || s.Lo > s.Hi || s.Lo < -2e18 || s.Hi > 7e18 {
		r.Failf("no scale of times")
	}
	return s, r.End()
}
