package sqltype

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/times"
)

// Clashes reports whether some text means one thing as a value of k, and another as one of o.
func (k Kind) Clashes(o Kind) bool {
	return k.Order.Known() && o.Order.Known() && (k.Order|o.Order).Unclear() || k.Point != 0 && o.Point != 0 && k.Point != o.Point
}

// AppendAmount appends s, an amount with the decimal separator point, as a value of the numeric
// kind k. The text stays if k reads it as the same number, or if it is no amount.
func (k Kind) AppendAmount(dst []byte, s string, point byte) []byte {
	a, ok := ParseAmount(s, point)
	number := a.Append(nil)
	if own, _ := ParseAmount(s, k.Point); !ok || k.Of == column.Amount && own.Plain() == string(number) {
		return append(dst, s...)
	}
	if k.Of != column.Amount {
		return append(dst, number...)
	}
	if own, _ := ParseAmount(string(number), 0); own.Unclear { // 1.250 might have thousands
		number = append(number, '0')
	}
	dst = append(dst, bytes.Replace(number, []byte{'.'}, []byte{cmp.Or(k.Point, '.')}, 1)...)
	if a.Unit != "" {
		dst = append(append(dst, ' '), a.Unit...)
	}
	return dst
}

// Has reports whether s is a value of a time of day or an interval. It is true for other kinds.
func (k Kind) Has(s string) (ok bool) {
	switch k.Of {
	case column.Time:
		_, ok = times.ParseTimeOfDay(s)
	case column.Interval:
		_, ok = times.ParseInterval(s)
	default:
		ok = true
	}
	return ok
}

// MemberBeyond returns the name of a member within t that a conversion to another type leaves out,
// or "". The members of a ROW have no names.
func (t Type) MemberBeyond(to Type) string {
	if !t.IsStruct() || !to.IsStruct() {
		if t.IsList() && to.IsList() || t.IsMap() && to.IsMap() {
			return t.Elem().MemberBeyond(to.Elem())
		}
		return ""
	}
	all := to.Members()
	for i, m := range t.Members() {
		at := slices.IndexFunc(all, func(o Member) bool { return strings.EqualFold(o.Name, m.Name) })
		if at < 0 && m.Name != RowMember(i) {
			return m.Name
		} else if at >= 0 {
			if name := m.Type.MemberBeyond(all[at].Type); name != "" {
				return name
			}
		}
	}
	return ""
}
