package syntax

import (
	"math"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// parseScalarType is parseType for a row of the table of types.
func (s *Tokens) parseScalarType(lo int) (*ast.Type, error) {
	at := lo
	if s.Dialect.Rules().CatalogTypes && s.isSchema(at, "pg_catalog") {
		at += 2
	}
	if !s.isTypeWord(at) {
		return nil, s.Errorf(at, TypesHint, "a type is missing")
	}
	written := s.typeWord(at)
	name, next := s.furtherTypeWords(written, at+1)
	named, ok := sqltype.Lookup(name, s.Vocabulary())
	if !ok {
		return nil, s.unknownType(at)
	}
	t := &ast.Type{Span: ast.Span{Lo: lo}, Type: named.Type, Named: named, Word: name, Unit: named.Unit}
	if (t.Of == column.Timestamp || t.Of == column.Time) && s.isSize(at+1) {
		t.Unit = s.timeUnit(at + 2)
	}
	if s.Dialect.Rules().charIsOneCharacter && (name == "CHAR" || name == "CHARACTER") {
		t.Size = 1
	}
	if t.Domain == sqltype.OtherNumeric {
		if next, ok = s.decimalSizes(t, next); !ok {
			return nil, s.Errorf(next, "write DECIMAL(p, s): p digits, up to 65, and s of them after the point",
				"malformed %s", written)
		}
	}
	if s.isSize(next) {
		n, err := strconv.Atoi(s.raw(next + 1))
		takesLength := t.Storage == column.String && !t.Of.IsTime()
		if err != nil || !takesLength || n == 0 {
			return nil, s.Errorf(next, "", "%s takes no length", written)
		}
		t.Size, next = n, next+3
		if t.Domain == sqltype.Varchar || t.Domain == sqltype.Char {
			t.Length = uint32(min(n, math.MaxInt32))
		}
	}
	t.Hi = next - 1
	return t, nil
}

// timeUnit returns the ast.Type.Unit for the p of TIMESTAMP(p), which is token i.
func (s *Tokens) timeUnit(i int) int64 {
	digits, err := strconv.Atoi(s.raw(i))
	if s.Dialect.Rules().SizedCasts { // DuckDB has only seconds, milliseconds and microseconds
		digits = (min(digits, 6) + 2) / 3 * 3
	}
	if err != nil || digits >= 6 || !s.Dialect.Rules().SessionZones {
		return 0
	}
	return int64(math.Pow10(9 - digits))
}

// isSize reports whether token i begins a number in parentheses.
func (s *Tokens) isSize(i int) bool {
	return s.kind(i) == openToken && s.kind(i+1) == numberToken && s.kind(i+2) == closeToken
}

// furtherTypeWords reads what belongs to the first word of a type, from token i on. It returns one
// word for all of that, and the next token.
func (s *Tokens) furtherTypeWords(first string, i int) (name string, next int) {
	named, _ := sqltype.Lookup(first, s.Vocabulary())
	hasFraction := named.Of == column.Timestamp || named.Of == column.Time || named.Of == column.Interval
	if first == "FLOAT" && s.isSize(i) {
		return "DOUBLE", i + 3
	} else if hasFraction && s.isSize(i) {
		i += 3
	}
	saysZone := s.is(i, "with", "without") && s.is(i+1, "time") && s.is(i+2, "zone")
	switch {
	case KeywordIn(first, "SIGNED", "UNSIGNED") && s.is(i, "integer", "int"), first == "DOUBLE" && s.is(i, "precision"):
		return first, i + 1
	case KeywordIn(first, "CHAR", "CHARACTER") && s.is(i, "varying"):
		return "VARCHAR", i + 1
	case saysZone && first == "TIMESTAMP" && s.is(i, "with"):
		return "TIMESTAMPTZ", i + 3
	case saysZone && KeywordIn(first, "TIMESTAMP", "TIME"):
		return first, i + 3
	}
	return first, i
}

// decimalSizes reads the (p, s) of the DECIMAL t at token i, which may be missing, and returns the
// next token. Whole numbers that may be too long for a FLOAT get a type that holds them.
func (s *Tokens) decimalSizes(t *ast.Type, i int) (next int, ok bool) {
	numbers := []int{10, 0}
	switch {
	case s.kind(i) == openToken:
		for k := range numbers {
			n, err := strconv.Atoi(s.raw(i + 1))
			if err != nil || n > 65 || s.kind(i+1) != numberToken {
				return i + 1, false
			}
			numbers[k] = n
			if i += 2; s.kind(i) != commaToken {
				break
			}
		}
		if s.kind(i) != closeToken || numbers[1] > numbers[0] {
			return i, false
		}
		i++
	case s.Dialect.Rules().decimalHasMills:
		numbers = []int{18, 3}
	case !s.Dialect.Rules().decimalIsWhole: // the others keep all digits
		return i, true
	}
	t.Type, t.Size = sqltype.Decimal(numbers[0], numbers[1]), numbers[0]
	if t.Scale == 0 && t.Size > 15 {
		t.Type = sqltype.Type{Storage: column.Int}
		if t.Size > 18 {
			t.Type = sqltype.WideNumbers(0, 0)
		}
		t.Domain, t.Length = sqltype.OtherNumeric, uint32(t.Size)
	}
	return i, true
}
