package sor

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// rivalDelimiter returns another delimiter that fits a text about as well as best does, or 0. It
// must split the first row of the table and nearly all others alike, and give no fewer numbers and
// times. Commas within numbers, and those of sentences, are no rivals.
func rivalDelimiter(text []byte, o dialect, best byte) byte {
	others := otherDelimiters(text, best)
	if best == '\t' || best == ctrlA || others == nil { // values do not have these
		return 0
	}
	isWhole := func(f headField) bool { return !f.torn && !f.loose }
	chosen := splitRows(o.with(best, text), best, delimiterRows)
	top := slices.IndexFunc(chosen.rows, func(r []headField) bool { return len(r) == chosen.width })
	if chosen.width < 2 || top < 0 {
		return 0
	}
	for _, d := range others {
		h := splitRows(o.with(d, text), d, delimiterRows)
		splitsTop := top < len(h.rows) && len(h.rows[top]) == h.width
		if h.width < 2 || !splitsTop {
			continue
		}
		values, cut := chosen.countValues(d)
		own, _ := h.countValues(best)
		rows, most := h.regular(isWhole), chosen.regular(isWhole)
		isBetter, isAlike := own > values && 2*rows > most, own == values && 10*rows >= 9*most && !h.isProse()
		if cut == 0 && (isBetter || isAlike) {
			return d
		}
	}
	return 0
}

// countValues returns the number of fields that are numbers, amounts or times, and how many of them
// another delimiter would cut.
func (h *head) countValues(other byte) (values, cut int) {
	for _, f := range slices.Concat(h.rows...) {
		if f.text == "" || !f.isFigure() && f.shape() != aNumber {
			continue
		}
		amount, isAmount := sqltype.ParseAmount(f.text, 0)
		isAmount = isAmount && !amount.Irregular
		if isAmount || f.value.Type != column.String || f.isTime() {
			values++
			cut += oneIf(strings.IndexByte(f.text, other) >= 0)
		}
	}
	return values, cut
}

// isProse reports whether a blank follows most delimiters, as it follows punctuation.
func (h *head) isProse() bool {
	indented, all := 0, 0
	for _, r := range h.rows {
		for _, f := range r[1:] {
			indented, all = indented+oneIf(f.indented), all+1
		}
	}
	return 2*indented > all
}
