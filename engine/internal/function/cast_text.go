package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// The functions that read scalars from texts. Each Try variant is NULL where the other one fails.
var (
	// TryFromText is the variant of FromText.
	TryFromText = since(9, partial(strict("CAST OR NULL", orNull(readBool), orNull(readInt), orNull(readFloat))))
	// TryBytea is the variant of ToBytea.
	TryBytea = since(9, partial(strict("BYTEA OR NULL", orNull(readBytea))))
	// GroupedNumber reads a number that may have underscores between its digits. Its overloads
	// return a FLOAT, and the text without them.
	GroupedNumber    = since(9, strict("GROUPED NUMBER", orNoNumber(groupedFloat), orNoNumber(groupedDigits)))
	TryGroupedNumber = since(9, partial(strict("GROUPED NUMBER OR NULL", orNull(groupedFloat), orNull(groupedDigits))))
	// SignedParts is AppendSignedParts.
	SignedParts = since(9, withKind("SIGNED PARTS", text1(func(dst []byte, s string) ([]byte, error) {
		return AppendSignedParts(dst, s), nil
	}).safe()))
)

// EpochText is the time that the word epoch stands for.
const EpochText = "1970-01-01 00:00:00"

func orNull[T value](read func(string) (T, bool)) Overload {
	return textReading(read, func(string) error { return nil }).safe()
}

func orNoNumber[T value](read func(string) (T, bool)) Overload {
	return textReading(read, notAFloat)
}

// textReading returns an overload of read. A text that it rejects is NULL, unless it has a failure.
func textReading[T value](read func(string) (T, bool), failure func(string) error) Overload {
	kernel := func(args []*vector.Vec, out *vector.Vec) error {
		results, ok := of[T](out), false
		for i, s := range args[0].Strings() {
			if out.IsNull(i) {
				continue
			}
			if results[i], ok = read(s); ok {
				continue
			}
			if !out.Tolerant { // an error takes long to make
				if err := failure(s); err != nil {
					return err
				}
			}
			out.SetNull(i)
		}
		return nil
	}
	return Overload{Args: []column.Type{column.String}, Result: typeOf[T](), Eval: kernel}
}

func readBool(s string) (bool, bool)     { return pgtype.ParseBool(strings.TrimSpace(s)) }
func readFloat(s string) (float64, bool) { return ParseFloat(strings.TrimSpace(s)) }
func readInt(s string) (int64, bool)     { return parseWhole(strings.TrimSpace(s)) }

func readBytea(s string) (string, bool) {
	v, _, err := pgtype.Decode(pgtype.Bytea, false, []byte(s), "", nil)
	return v.Str, err == nil
}

func groupedFloat(s string) (float64, bool) {
	if x, ok := ParseFloat(s); ok {
		return x, true
	}
	return readFloat(WithoutUnderscores(s))
}

func groupedDigits(s string) (string, bool) {
	if _, ok := ParseFloat(s); ok {
		return s, true
	}
	s = WithoutUnderscores(strings.TrimSpace(s))
	_, ok := ParseFloat(s)
	return s, ok
}

// AppendSignedParts appends the text of an interval so that its sign is only that of the first
// part: -1h30m becomes -1h 30m.
func AppendSignedParts(dst []byte, s string) []byte {
	if !strings.HasPrefix(s, "-") || strings.HasPrefix(s, "-P") {
		return append(dst, s...)
	}
	for i := range len(s) {
		if s[i]-'0' <= 9 && (s[i-1]|' ')-'a' < 26 {
			dst = append(dst, ' ')
		}
		dst = append(dst, s[i])
	}
	return dst
}
