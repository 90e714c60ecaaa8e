package function

import (
	"math/big"
	"testing"

	"github.com/eau2db/eau2/internal/types/jsontext"
)

// Whatever two values are, each contains itself, and their concatenation contains the second.
func FuzzJSONBOperators(f *testing.F) {
	f.Add(`{"a": [1, {"b": null}], "a": 2}`, ` {"\u0061": 1.0} `)
	f.Add(`[[], "x"]`, `-0.0e7`)
	f.Add(`1200`, `12.00E+2`)
	f.Add(`12345678901234567890`, `12345678901234567891`)
	f.Fuzz(func(t *testing.T, a, b string) {
		joined, err := jsonbConcat(nil, a, b)
		if err != nil {
			return
		}
		a, _ = checkedJSON(a)
		b, _ = checkedJSON(b)
		contains := func(doc, part string) bool { return new(containment).contains(doc, &jsonPattern{text: part}) }
		part := b
		if joined[0] == '[' && b[0] == '{' {
			part = "[" + b + "]"
		}
		if !jsontext.Valid(string(joined)) || !contains(a, a) || !contains(string(joined), part) {
			t.Errorf("%s || %s is %s", a, b, joined)
		}
		x, isNumber := new(big.Rat).SetString(a)
		y, both := new(big.Rat).SetString(b)
		if isNumber && both && contains(a, b) != (x.Cmp(y) == 0) {
			t.Errorf("%s @> %s is %v", a, b, contains(a, b))
		}
	})
}
