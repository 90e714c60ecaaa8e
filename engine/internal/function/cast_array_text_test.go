package function

import (
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func FuzzArrayJSON(f *testing.F) {
	for _, s := range []string{`1, NULL}`, `{a,"b\"c"},{}}`, `"{}",a\`, `{{{1}}}}`} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		for _, elem := range []sqltype.Type{{Storage: column.String}, sqltype.AnyJSON} {
			if list := arrayJSON("{"+s, sqltype.NewTree(sqltype.ListOf(sqltype.ListOf(elem)))); list != "" && !jsontext.Valid(list) {
				t.Errorf("{%s becomes %s", s, list)
			}
		}
	})
}
