package function

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// sloppyText returns a text that mostly has the structure of a type, in any syntax.
func sloppyText(r *rand.Rand, t *sqltype.Tree) string {
	oneOf := func(choices string) string {
		all := strings.Split(choices, "|")
		return all[r.IntN(len(all))]
	}
	if t.Depth() == 0 || r.IntN(12) == 0 {
		return oneOf(`1|-7|007|1.50|1e3|-0|0.1|99999999999999999999|true|t|null|NULL|"null"|'null'|a b|a:b|é||""|` +
			`" 2"|"a,b"|'a"b'|"a'b"|"a\n"|a'b|"a"b|2024-01-02|"2024-01-02 03:04:05"|[1]|"[1]"|{"a":"]"}|{}|(1)|]|$5`)
	}
	var parts []string
	for range r.IntN(4) {
		if t.IsList() {
			parts = append(parts, sloppyText(r, t.Inner))
		} else {
			parts = append(parts, oneOf(`"a":|a: |'A' :|"b":|b:|"c":|a=`)+sloppyText(r, t.Parts[r.IntN(2)]))
		}
	}
	inside := oneOf("|| |\n") + strings.Join(parts, oneOf(",|, | ,\n|,\t")) + oneOf("|||| |,")
	if t.IsList() {
		return "[" + inside + "]"
	}
	return "{" + inside + "}"
}

func TestTextReaderGivesWhatACastByWayOfJSONGives(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for _, leaf := range []sqltype.Type{
		{Storage: column.Bool}, {Storage: column.Int}, {Storage: column.Float}, {Storage: column.String},
		sqltype.Date.Type(), sqltype.AnyJSON,
	} {
		list := sqltype.ListOf(leaf)
		pair := sqltype.StructOf(sqltype.Member{Name: "a", Type: leaf}, sqltype.Member{Name: "b", Type: list})
		types := []sqltype.Type{list, pair, sqltype.ListOf(list), sqltype.ListOf(pair)}
		if leaf.IsAnyJSON() {
			types = types[:1]
		}
		for _, to := range types {
			tree, texts := sqltype.NewTree(to), make([]string, testsize.Of(100, 500, 20000))
			for i := range texts {
				texts[i] = sloppyText(r, tree)
			}
			checkTextReader(t, tree, texts, func(s string) string { return s })
			var bare bareReader
			checkTextReader(t, tree, texts, func(s string) string { return string(bare.append(nil, s, tree)) })
		}
	}
}

func checkTextReader(t *testing.T, to *sqltype.Tree, texts []string, prepare func(string) string) {
	var c caster
	convert := func(dst []byte, s string) []byte { return c.text(dst, prepare(s), to) }
	out := vector.Make(column.String, len(texts))
	if err := newTextReader(&c, to).readAll(texts, out, convert); err != nil {
		t.Fatal(err)
	}
	formatter := column.NewFormatter(out.Nested.Array)
	for i, s := range texts {
		c.lost = false
		got, want := string(formatter.Append(nil, i)), string(convert(nil, s))
		if _, lost := slices.BinarySearch(out.Lost, int32(i)); got != want || lost != c.lost {
			t.Errorf("%q as %s is %s with loss %t, want %s with loss %t", s, to.Type, got, lost, want, c.lost)
			return
		}
	}
}
