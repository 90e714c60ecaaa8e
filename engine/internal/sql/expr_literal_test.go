package sql

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

func TestShortNumbersAreReadAsStrconvReadsThem(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 20000 {
		digits := fmt.Sprintf("%014d", r.Int64N(1e14)>>r.IntN(50))[r.IntN(14):]
		at, sign := r.IntN(len(digits)+1), []string{"", "-"}[r.IntN(2)]
		s := digits[:at] + "." + digits[at:]
		f, _ := strconv.ParseFloat(sign+s, 64)
		if v, ok := shortNumber(s, sign != ""); !ok || math.Float64bits(v.Float) != math.Float64bits(f) {
			t.Fatalf("%s%s is read as %v, %v", sign, s, v, ok)
		}
		n, _ := strconv.ParseInt(sign+digits, 10, 64)
		if v, ok := shortNumber(digits, sign != ""); !ok || v.Any() != any(n) {
			t.Fatalf("%s%s is read as %v, %v", sign, digits, v, ok)
		}
	}
	for _, s := range []string{"1e3", "0x1f", "1_000", "1234567890123456", "0.12345678901234567"} {
		if v, ok := shortNumber(s, false); ok {
			t.Errorf("%s is read as %v", s, v)
		}
	}
}

func TestStringsAreUnescaped(t *testing.T) {
	both := map[string]string{
		`'it''s'`: "it's", `'"'`: `"`, `'\''`: "'", `''`: "", `'a''''b'`: "a''b", `'\%\_'`: `\%\_`, "'new\nline'": "new\nline", `'ä日'`: "ä日",
		"'\xff'": "\xff", `x'41c3a4'`: "Aä", `X''`: "", `'--#/*'`: "--#/*", `E'\0\b\n\r\t\Z\\'`: "\x00\b\n\r\t\x1a\\", `e'\q'''`: "q'",
		`E'\x41\x4g\1012\u00e9\U0001F600\u00e'`: "A\x04gA2é😀u00e", `n'a'`: "a",
	}
	checkStrings(t, syntax.Standard, both)
	checkStrings(t, syntax.MySQL, both)
	checkStrings(t, syntax.Standard, map[string]string{`'\d+\.\n'`: `\d+\.\n`, `'C:\\\a\\'`: `C:\\\a\\`, `N'\\''\''`: `\\''`, `'\"'`: `\"`})
	checkStrings(t, syntax.MySQL, map[string]string{`'\0\b\n\r\t\Z\\'`: "\x00\b\n\r\t\x1a\\", `'\q'`: "q", `'\"'`: `"`})
	for _, s := range []string{"", `it's`, `C:\`, `\'`, "a\x00\n\\0", "\x001", `"\n"`} {
		checkStrings(t, syntax.Standard, map[string]string{syntax.QuoteString(s): s})
		checkStrings(t, syntax.MySQL, map[string]string{syntax.QuoteString(s): s})
	}
}

// checkStrings checks the values of string literals.
func checkStrings(t *testing.T, d syntax.Dialect, literals map[string]string) {
	t.Helper()
	for literal, want := range literals {
		st, err := ParserOf(d).Parse("SELECT " + literal)
		if err != nil {
			t.Errorf("%s: %v", literal, err)
			continue
		}
		b, err := Bind(context.Background(), st.(*syntax.Select).Query, newCatalogue("t a INT"), nil)
		if err != nil {
			t.Errorf("%s: %v", literal, err)
			continue
		}
		if got := b.Plan.(*plan.Project).Exprs[0].(*plan.Const).Value.Str; got != want {
			t.Errorf("%s: got %q, want %q", literal, got, want)
		}
	}
}
