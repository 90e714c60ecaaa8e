package numformat

import (
	"bytes"
	"slices"
)

// writer writes one number. A position counts the digits and the point of the format, from 0.
type writer struct {
	*Format
	n   number
	out []byte

	width    int  // the width of the whole part
	padding  int  // the positions before the first digit of n
	kept     int  // the digits of the fraction that FM leaves
	overflow bool // n has too many digits, so all are written as #

	position      int
	signed, begun bool // the sign has been written; a digit has
}

func (f *Format) appendNumber(dst []byte, n number) []byte {
	w := writer{Format: f, n: n, out: dst, width: f.whole + f.shift, kept: len(n.fraction), signed: f.has(minus)}
	w.padding, w.overflow = max(0, w.width-len(n.whole)), len(n.whole) > w.width
	if f.has(fillMode) && !w.overflow {
		w.kept = min(w.kept, max(len(bytes.TrimRight(n.fraction, "0")), f.lastZero-f.whole))
	}
	for _, it := range f.items {
		w.writeItem(it)
	}
	return w.out
}

func (w *writer) writeItem(it item) {
	start := len(w.out)
	switch it.pattern {
	case literal:
		w.out = append(w.out, it.text...)
	case nine, zero, point:
		if !w.has(roman) {
			w.writePosition()
		}
	case comma:
		if w.begun {
			w.put(',')
		} else {
			w.put(' ')
		}
	case currency: // the locale C has no symbol
		w.out = append(w.out, ' ')
	case minus:
		w.putSign("- ")
	case plus:
		w.putSign(" +")
	case plus | minus:
		w.putSign("-+")
	case roman:
		w.out = w.n.appendRoman(w.out)
		for !w.has(fillMode) && len(w.out) < start+romanWidth {
			w.out = slices.Insert(w.out, start, ' ')
		}
	case ordinal:
		if !w.has(roman|point) && !w.overflow && !w.n.negative {
			w.out = append(w.out, w.n.ordinalSuffix()...)
		}
	}
	if it.text == "rn" || it.text == "th" {
		for i := start; i < len(w.out); i++ {
			w.out[i] |= 'a' - 'A' // blanks and # stay
		}
	}
}

// put writes c, unless it is a blank and the format has FM.
func (w *writer) put(c byte) {
	if c != ' ' || !w.has(fillMode) {
		w.out = append(w.out, c)
	}
}

func (w *writer) putSign(signs string) { w.put(signOf(w.n.negative, signs)) }

// writePosition writes the next digit or the point, and the sign that stands beside it.
func (w *writer) writePosition() {
	c := w.character()
	if c != ' ' && !w.signed {
		w.signed = true
		switch {
		case w.signFirst:
			w.putSign("-+")
		case w.has(brackets):
			w.putSign("< ")
		case !w.has(anchoredSign):
			w.putSign("- ")
		}
	}
	if c != 0 {
		w.put(c)
	}
	isDigit := c > ' ' && c != '.'
	w.begun = w.begun || isDigit && !w.isLoneZero()
	w.position++
	end := w.width + w.fraction
	if w.has(point) {
		end++
	}
	switch {
	case w.position < end:
	case w.has(brackets):
		w.putSign("> ")
	case w.has(anchoredSign) && !w.signFirst:
		w.putSign("-+")
	}
}

// character returns what stands at the position, or 0 for nothing.
func (w *writer) character() byte {
	switch at := w.position; {
	case at == w.width && (len(w.n.fraction) > 0 || w.overflow):
		return '.'
	case at == w.width, at > w.width+w.kept:
		return 0
	case w.overflow:
		return '#'
	case at > w.width:
		return w.n.fraction[at-w.width-1]
	case w.isLoneZero() && w.kept > 0:
		return ' '
	case at >= w.padding:
		return w.n.whole[at-w.padding]
	case w.firstZero > 0 && at+1 >= w.firstZero:
		return '0'
	}
	return ' '
}

// isLoneZero reports whether the position has the 0 of a number such as 0.5, and no pattern 0 asks
// for it.
func (w *writer) isLoneZero() bool {
	isFraction := w.n.whole[0] == '0' && len(w.n.fraction) > 0
	return isFraction && w.position == w.width-1 && w.firstZero == 0
}
