package function

import (
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The functions that keep values in their sqltype.Domain.
var (
	// InDomains returns an enum or a nested value, unless it is outside the domains of the type in
	// the second argument. Such a part is NULL if the third one is true, and else an error.
	InDomains = &Func{Name: "IN DOMAINS", Class: ClassStrict, Usage: "IN DOMAINS(s, type, try)",
		Overloads: overloads(Overload{
			Args: []column.Type{column.String, column.String, column.Bool}, Result: column.String,
			Prepare: WithType(1, inDomains),
		})}
	// CutPadding is WithoutPadding.
	CutPadding = &Func{Name: "CUT PADDING", Class: "kind", Usage: "CUT PADDING(s, length)",
		Overloads: overloads(fn2(WithoutPadding))}
)

func inDomains(t sqltype.Type) Kernel {
	tree, c := sqltype.NewTree(t), caster{respell: nullIfOutside}
	return func(args []*vector.Vec, out *vector.Vec) error {
		texts, try := args[0].Strings(), args[2].Value(0).Int != 0
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			switch part, of, outside := tree.Outside(texts[i]); {
			case !outside:
				return append(dst, texts[i]...), nil
			case !try:
				return nil, OutsideDomain(part, of)
			case t.IsNested():
				return c.value(dst, texts[i], tree, tree), nil
			}
			out.SetNull(i)
			return dst, nil
		})
	}
}

func nullIfOutside(dst []byte, s string, t, _ *sqltype.Tree) []byte {
	if _, _, outside := t.Outside(jsontext.Text(s)); outside {
		s = "null"
	}
	return append(dst, s...)
}

// OutsideDomain returns the error for a value that the domain of t does not have.
func OutsideDomain(text string, t sqltype.Type) error {
	code := sqlstate.StringDataRightTruncation
	if t.IsEnum() {
		code = sqlstate.InvalidTextRepresentation
	} else if t.Storage == column.Int {
		code = sqlstate.NumericValueOutOfRange
	}
	quoted := "'" + strings.ReplaceAll(text, "'", "''") + "'"
	return sqlstate.Errorf(code, "%.100s is no value of the type %s", quoted, t.DeclaredName())
}

// WithoutPadding returns the first characters of s, up to a length, if only blanks follow them.
// Otherwise it returns s.
func WithoutPadding(s string, length int64) string {
	if int64(len(s)) <= length {
		return s
	}
	excess := int64(utf8.RuneCountInString(s)) - length
	if blanks := len(s) - len(strings.TrimRight(s, " ")); excess > 0 && excess <= int64(blanks) {
		return s[:len(s)-int(excess)]
	}
	return s
}
