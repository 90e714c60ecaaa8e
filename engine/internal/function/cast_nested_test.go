package function

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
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
	number, text := sqltype.Type{Storage: column.Int}, sqltype.Type{Storage: column.String}
	types := []sqltype.Type{sqltype.ListOf(sqltype.ListOf(number)), sqltype.MapOf(number, sqltype.Date.Type()), sqltype.ListOf(text),
		sqltype.StructOf(sqltype.Member{Name: "a", Type: sqltype.ListOf(sqltype.AnyJSON)})}
	f.Fuzz(func(t *testing.T, s string) {
		for _, to := range types {
			var c caster
			tree := sqltype.NewTree(to)
			tree.AppendKey(nil, s)
			once := string(c.text(nil, s, tree))
			if twice := string(c.text(nil, once, tree)); !jsontext.Valid(once) || twice != once && strings.ToValidUTF8(s, "") == s {
				t.Errorf("%q as %s is %s, and then %s", s, to, once, twice)
			}
		}
	})
}
