package column

import "github.com/eau2db/eau2/internal/types/decimal"

// An array with the layout Decimals has numbers in place of their digits. These have at most Scale
// digits after the point, no exponent, and no zero that could be left out. Its Children have its
// rows and its NULLs, and are one of:
//
//	FLOAT     the numbers, each of which stands for its shortest digits
//	INT       their units: the numbers times 10^Scale
//	INT, INT  the low and the high word of the units, as a decimal.Split has them
//
// If it is Padded, the children are INTs, and the zeros at the end stay.
// With Lengths, the only child has microseconds, and the text is a time of day or an interval.

// appendDigits appends the text of a row of such an array.
func (a *Array) appendDigits(dst []byte, i int) []byte {
	first := a.Children[0]
	if a.Lengths != nil {
		return a.Lengths.AppendText(dst, nil, first.int(i), 0)
	}
	if first.Type == Float {
		return decimal.OfFloat(first.F64[i]).Append(dst)
	}
	units := decimal.Split{Low: first.int(i)}
	if len(a.Children) > 1 {
		units.High = a.Children[1].int(i)
	}
	n, _ := units.Number(int(a.Scale))
	if a.Padded {
		return n.AppendFixed(dst, int(a.Scale))
	}
	return n.Append(dst)
}

const paddedForm = 0x80

// textForm returns paddedForm, or the number from which times.LengthScale gives a.Lengths.
func (a *Array) textForm() byte {
	if a.Padded {
		return paddedForm
	}
	if a.Lengths == nil {
		return 0
	}
	return a.Lengths.Forms[0].Len
}

// hasNumberChildren reports whether the children of a suit the layout Decimals.
func (a *Array) hasNumberChildren() bool {
	mayBeFloat := len(a.Children) == 1 && a.Lengths == nil
	for _, c := range a.Children {
		isNumber := c.Type == Int || c.Type == Float && mayBeFloat
		if !isNumber && c.Layout != Leaf {
			return false
		}
	}
	return len(a.Children) == 1 || len(a.Children) == 2
}
