package function

import (
	"errors"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// The functions in this file show a number to people.

var bars = Overload{Args: []column.Type{column.Float, column.Float, column.Float, column.Float}, Optional: 1, Result: column.String,
	Eval: func(args []*vector.Vec, out *vector.Vec) error {
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			width := 80.0
			if len(args) > 3 {
				width = args[3].Float[i]
			}
			return bar(dst, args[0].Float[i], args[1].Float[i], args[2].Float[i], width)
		})
	}}

var errBarWidth = errors.New("the width must be from 1 to 1000")

// eighths has the blocks that fill from one to eight eighths of a character.
var eighths = [...]string{"▏", "▎", "▍", "▌", "▋", "▊", "▉", "█"}

// bar appends blocks for the way of x from lo to hi, and spaces up to the width.
func bar(dst []byte, x, lo, hi, width float64) ([]byte, error) {
	if width < 1 || width > 1000 {
		return nil, errBarWidth
	}
	if max(-lo, hi) > 0x1p960 { // scaling avoids an overflow
		x, lo, hi = x*0x1p-64, lo*0x1p-64, hi*0x1p-64
	}
	filled := width
	if x <= lo {
		filled = 0
	} else if x < hi {
		filled = width * (x - lo) / (hi - lo)
	}
	blank := int(width)
	for left := int(filled * 8); left > 0; left -= 8 {
		dst = append(dst, eighths[min(left, 8)-1]...)
		blank--
	}
	for range blank {
		dst = append(dst, ' ')
	}
	return dst, nil
}

// formatBytes appends n in the largest unit of which it has one, cut after the tenths.
func formatBytes(dst []byte, n int64) ([]byte, error) {
	if n < 0 {
		dst = append(dst, '-')
	}
	whole := absUint(n)
	if whole == 1 {
		return append(dst, "1 byte"...), nil
	}
	if whole < 1024 {
		return append(strconv.AppendUint(dst, whole, 10), " bytes"...), nil
	}
	const prefixes = "KMGTP"
	unit := 0
	for ; whole >= 1024*1024 && unit < len(prefixes)-1; unit++ {
		whole /= 1024
	}
	dst = strconv.AppendUint(dst, whole/1024, 10)
	return append(dst, '.', byte('0'+whole%1024*10/1024), ' ', prefixes[unit], 'i', 'B'), nil
}
