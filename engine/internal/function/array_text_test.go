package function

import (
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

func FuzzArrayJSON(f *testing.F) {
	for _, s := range []string{`1, NULL}`, `{a,"b\"c"},{}}`, `"{}",a\`, `{{{1}}}}`} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		for _, elem := range []collate.Type{{Storage: column.String}, collate.AnyJSON} {
			if list := arrayJSON("{"+s, collate.NewTree(collate.ListOf(collate.ListOf(elem)))); list != "" && !jsontext.Valid(list) {
				t.Errorf("{%s becomes %s", s, list)
			}
		}
	})
}
