package nested

import (
	"math"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Set makes row i of out the value of a part of a JSON text. out has the storage type of t, and its
// strings may be substrings of part. null and "" are NULL. So is a part of another type, and then
// Set returns false.
func Set(out *vector.Vec, i int, part string, t *sqltype.Type) bool {
	ok := part != "" && part != "null"
	absent := !ok
	switch t.Storage {
	case column.Bool:
		out.Bool[i] = part == "true"
		ok = out.Bool[i] || part == "false"
	case column.Int:
		out.Int[i], ok = parseInt(part)
	case column.Float:
		out.Float[i], ok = parseFloat(part)
	default:
		out.Str[i] = ""
		if ok && t.IsNested() {
			out.Str[i] = part
		} else if ok {
			out.Str[i] = jsontext.Text(part)
		}
		if t.Sub == sqltype.Blob {
			out.Str[i] = sqltype.BlobOfText(out.Str[i])
		}
	}
	if !ok {
		out.SetNull(i)
	}
	return ok || absent
}

// SetExact is Set for a value that goes to a user: a wide number has its Digits, and a NUMERIC its
// display scale.
func SetExact(out *vector.Vec, i int, part string, t *sqltype.Type) bool {
	if !t.IsWide() || part == "" {
		return Set(out, i, part, t)
	}
	digits := jsontext.Text(part)
	n, _, ok := decimal.Parse(digits)
	if !ok {
		return Set(out, i, part, t)
	}
	out.SetNumber(i, n)
	if t.AnyScale {
		if out.Scales == nil {
			out.Scales = make([]int64, out.Len())
		}
		out.Scales[i] = int64(decimal.DisplayScale(digits))
	}
	return true
}

// Decode makes out the values of parts, which have the type t. Those that do not are in out.Lost.
func Decode(out *vector.Vec, parts []string, t *sqltype.Type) {
	out.Reset(t.Storage, len(parts))
	for i, part := range parts {
		if !Set(out, i, part, t) {
			out.Lost = append(out.Lost, int32(i))
		}
	}
}

func parseInt(s string) (int64, bool) {
	if s == "" || s == "null" {
		return 0, false
	}
	if n, err := strconv.ParseInt(s, 10, 64); err == nil {
		return n, true
	}
	if f, ok := parseFloat(s); ok && f == math.Trunc(f) && math.Abs(f) < 1<<53 {
		return int64(f), true
	}
	return 0, false
}

func parseFloat(s string) (float64, bool) {
	if s == "" || s == "null" {
		return 0, false
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil {
		return 0, false
	}
	return f, true
}

// Append appends row i of v, which has the type t, as JSON text.
func Append(dst []byte, v *vector.Vec, i int, t *sqltype.Type) []byte {
	switch {
	case v.IsNull(i):
		return append(dst, "null"...)
	case v.Type == column.Int:
		return strconv.AppendInt(dst, v.Int[i], 10)
	case v.Type != column.String:
		return v.Value(i).Append(dst)
	case t.Sub == sqltype.Blob:
		return jsontext.AppendBytes(dst, sqltype.BlobText(v.Text(i)))
	}
	s := v.Text(i)
	if (t.IsNested() || t.Of == column.JSON) && isValue(s, t.Kind) {
		return append(dst, s...)
	}
	return jsontext.AppendBytes(dst, s)
}

// isValue reports whether s is one JSON value of a kind. Any other text becomes a string, so that
// it cannot add members to the value around it.
func isValue(s string, k sqltype.Kind) bool {
	return jsontext.IsValue(s) && (k.IsAnyJSON() || jsontext.BeginsNested(s))
}
