package sqltype

import (
	"bytes"
	"cmp"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestKeysOfNestedValuesHaveTheirOrder(t *testing.T) {
	number, text := Type{Storage: column.Float}, Type{Storage: column.String}
	for typ, groups := range map[Type][][]string{
		ListOf(number): {{"[]", "[ ]"}, {"[-Inf]"}, {"[-9007199254740993]"}, {"[-9007199254740992]"}, {"[0]", "[-0.0]"}, {"[9]", " [ 9.0 ]", "[0.9e1]"}, {"[9,1]"}, {"[9,null]"},
			{"[10]"}, {"[9007199254740992]", "[9007199254740992.0]"}, {"[9007199254740993]"}, {"[null]"}, {"[1 2]"}, {"[1 3]"}},
		StructOf(Member{"b", text}, Member{"a", Date.Type()}): {{`{"b":"","a":"2024-01-02"}`, `{"a":"2024-01-02 00:00:00","b":""}`}, {`{"b":"\u0000"}`},
			{`{"b":"x"}`, `{"a":null,"b":"\u0078"}`}, {`{"b":"x","c":1}`}, {"{}"}},
		MapOf(number, number): {{"{}"}, {`{"9":1,"10":2}`, `{"10":2,"9":1}`}, {`{"9":null}`}, {`{"10":0}`}},
		AnyJSON:               {{"false"}, {"true"}, {"1"}, {`"1"`}, {"[]"}, {"{}"}, {`{"a":null}`}, {`"`}, {"["}, {"null"}},
	} {
		var before []byte
		for _, same := range groups {
			key := typ.AppendKey(nil, same[0])
			if bytes.Compare(before, key) >= 0 {
				t.Errorf("%s: %s does not come after the value before it", typ, same[0])
			}
			for _, s := range same {
				if !bytes.Equal(typ.AppendKey(nil, s), key) {
					t.Errorf("%s: %s is not %s", typ, s, same[0])
				}
			}
			before = key
		}
	}
}

func TestKeysOfListsCompareAsTheirElements(t *testing.T) {
	r, tree := rand.New(rand.NewPCG(1, 2)), NewTree(ListOf(ListOf(Type{Storage: column.String})))
	random := func() (lists [][]string, key []byte) {
		lists = make([][]string, r.IntN(3))
		for i := range lists {
			lists[i] = make([]string, r.IntN(3))
			for j := range lists[i] {
				lists[i][j] = strings.Repeat(string("\x00\x01\x02\x03a\""[r.IntN(6)]), r.IntN(3))
			}
		}
		text, _ := json.Marshal(lists)
		return lists, tree.AppendKey(nil, string(text))
	}
	for range 5000 {
		a, aKey := random()
		b, bKey := random()
		if want := slices.CompareFunc(a, b, slices.Compare); cmp.Compare(string(aKey), string(bKey)) != want {
			t.Fatalf("the keys of %q and %q do not compare as %d", a, b, want)
		}
	}
}
