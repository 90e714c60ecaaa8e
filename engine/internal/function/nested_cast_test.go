package function

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// Whatever a text has, its cast is JSON that a second cast leaves as it is.
func FuzzNestedCast(f *testing.F) {
	r, pieces := rand.New(rand.NewPCG(3, 4)), strings.Fields(`[ ] { } , : = ' " \ a 1 null {"a": [[ ]] 2024-01-02`)
	for range 200 {
		var s strings.Builder
		for range r.IntN(8) {
			s.WriteString(pieces[r.IntN(len(pieces))])
		}
		f.Add([]string{"[", "{"}[r.IntN(2)] + s.String() + []string{"]", "}"}[r.IntN(2)])
	}
	number, text := collate.Type{Storage: column.Int}, collate.Type{Storage: column.String}
	types := []collate.Type{collate.ListOf(collate.ListOf(number)), collate.MapOf(number, collate.Date.Type()), collate.ListOf(text),
		collate.StructOf(collate.Member{Name: "a", Type: collate.ListOf(collate.AnyJSON)})}
	f.Fuzz(func(t *testing.T, s string) {
		for _, to := range types {
			var c caster
			tree := collate.NewTree(to)
			tree.AppendKey(nil, s)
			once := string(c.text(nil, s, tree))
			if twice := string(c.text(nil, once, tree)); !jsontext.Valid(once) || twice != once && strings.ToValidUTF8(s, "") == s {
				t.Errorf("%q as %s is %s, and then %s", s, to, once, twice)
			}
		}
	})
}
