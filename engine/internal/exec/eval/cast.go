package eval

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// cast converts its argument to another type.
type cast struct {
	x     node
	to    column.Type
	out   vector.Vec
	lost  *reporter   // may be nil
	label *plan.Label // may be nil
}

func (n *cast) eval(b *vector.Batch) (*vector.Vec, error) {
	v, err := n.x.eval(b)
	if err != nil {
		return nil, err
	}
	n.out.Reset(n.to, b.Len())
	n.out.AddNulls(v.Null)
	switch {
	case v.Type == column.String:
		castFromString(&n.out, v)
		if len(n.out.Lost) > 0 {
			n.lost.report(b, &n.out, v)
		}
	case n.to == column.Bool:
		castBool(n.out.Bool, v)
	case n.to == column.Int:
		err = castInt(&n.out, v)
	case n.to == column.Float:
		castFloat(n.out.Float, v)
	case n.to == column.String:
		castString(&n.out, v)
	}
	n.out.Const = v.Const
	return &n.out, n.label.Wrap(err)
}

func castBool(r []bool, v *vector.Vec) {
	if v.Type == column.Int {
		for i, x := range v.Int {
			r[i] = x != 0
		}
		return
	}
	for i, x := range v.Float {
		r[i] = x != 0
	}
}

func castInt(out, v *vector.Vec) error {
	r := out.Int
	if v.Type == column.Bool {
		for i, x := range v.Bool {
			r[i] = bit(x)
		}
		return nil
	}
	for i, x := range v.Float {
		var ok bool
		if r[i], ok = roundInt(x); !ok && !out.IsNull(i) {
			return sqlstate.Errorf(sqlstate.NumericValueOutOfRange, "INT overflow: CAST(%s AS INT)", column.FormatFloat(x))
		}
	}
	return nil
}

func bit(b bool) int64 {
	if b {
		return 1
	}
	return 0
}

// roundInt rounds half away from zero. ok is false if the result does not fit an INT.
func roundInt(f float64) (i int64, ok bool) {
	f = function.Round(f)
	if !(f >= -1<<63 && f < 1<<63) {
		return 0, false
	}
	return int64(f), true
}

func castFloat(r []float64, v *vector.Vec) {
	if v.Type == column.Bool {
		for i, x := range v.Bool {
			r[i] = float64(bit(x))
		}
		return
	}
	kernel.Convert(r, v.Int[:len(r)])
}

func castString(out, v *vector.Vec) {
	for i := range out.Str {
		if out.IsNull(i) {
			out.Str[i] = ""
			continue
		}
		switch v.Type {
		case column.Bool:
			out.Str[i] = strconv.FormatBool(v.Bool[i])
		case column.Int:
			out.SetTail(i, function.AppendInt(out.Tail(), v.Int[i]))
		case column.Float:
			out.SetTail(i, column.AppendFloat(out.Tail(), v.Float[i]))
		}
	}
}

// castFromString converts STRING to another type.
func castFromString(out, v *vector.Vec) {
	commas := false
	for i, s := range v.Strings() {
		ok := true
		if s != "" && min(s[0], s[len(s)-1]) <= ' ' {
			s = strings.Trim(s, " \t\r\n")
		}
		switch out.Type {
		case column.Bool:
			out.Bool[i], ok = function.ParseBool(s)
		case column.Int:
			if out.Int[i], ok = function.ParseInt(s); !ok && !out.IsNull(i) {
				out.Int[i], ok = function.ParseInt(plain(s, &commas))
			}
		case column.Float:
			if out.Float[i], ok = function.ParseFloat(s); !ok && !out.IsNull(i) {
				out.Float[i], ok = function.ParseFloat(plain(s, &commas))
			}
		}
		if !ok && !out.IsNull(i) {
			out.Lose(i)
		}
	}
	for i := 0; commas && i < out.Len(); i++ { // 1.250 is still 1.25, which is doubtful next to 9,50
		if !out.IsNull(i) && function.IsUnclearAmount(v.Text(i)) {
			out.Lost = append(out.Lost, int32(i))
		}
	}
}

// plain returns the number in an amount, or "". It sets commas if that has a decimal comma.
func plain(s string, commas *bool) string {
	a, _ := sqltype.ParseAmount(s, 0)
	*commas = *commas || a.Point == ','
	return a.Plain()
}
