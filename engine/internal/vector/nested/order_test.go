package nested

import (
	"bytes"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestOrderIsThatOfKeys(t *testing.T) {
	for _, c := range []struct {
		values   string
		hasOrder bool
	}{
		{`[] [1] [1,2] [1,null] [null] [-300] [9007199254740993] [9007199254740992]`, true},
		{`[0.5] [-1.5,2.5] [-1.5] [0.0] [-0.0] [null,0.5]`, true},
		{`[""] ["a"] ["a","b"] ["ab"] ["é"] ["B"] [null]`, true},
		{`[[]] [[1],[2]] [[1,2]] [null] [[null]] []`, true},
		{`{"b":1,"a":["x"]} {"b":1,"a":[]} {"b":null,"a":["x"]} {"b":0,"a":null}`, true},
		{`[1] ["a"] [[2]]`, false},
		{`["2024-01-01T10:00:00Z"] ["2024-01-01T11:00:00+01:00"]`, false},
	} {
		var texts Texts
		var shape shapes.Tree
		values := strings.Fields(c.values)
		for _, s := range values {
			texts.Add(s)
			shape.Add(s)
		}
		typ, a := sqltype.NewTree(shape.Type()), shapes.NewParser(shape.Type()).Parse(texts.Child(false))
		order := OrderOf(typ, a, a.Slice(1, a.N-1))
		if (order != nil) != c.hasOrder {
			t.Errorf("%s as %s: has an order: %t", c.values, typ.Type, order != nil)
		}
		if order == nil {
			continue
		}
		for i, x := range values {
			for j, y := range values[1:] {
				want := bytes.Compare(typ.AppendKey(nil, x), typ.AppendKey(nil, y))
				if got := order(int32(i), int32(j)); got != want {
					t.Errorf("%s against %s: got %d, want %d", x, y, got, want)
				}
			}
		}
	}
}
