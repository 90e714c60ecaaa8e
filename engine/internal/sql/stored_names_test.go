package sql

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

func TestStoredTextsFollowRenamedObjects(t *testing.T) {
	renamed := map[string]string{}
	for _, name := range []string{"t", names.Sequence.Of("q"), names.Type.Of("e"), names.Macro.Of("m")} {
		renamed[name] = name + "@b"
	}
	existed := func(name string) bool { return renamed[name] != "" }
	for _, c := range []struct{ text, want string }{
		{"SELECT t.e, 'q' FROM T", `SELECT t.e, 'q' FROM public."t@b" AS T`},
		{"WITH t AS (SELECT 1 AS m) FROM t", "WITH t AS (SELECT 1 AS m) FROM t"},
		{"postgres SELECT currval('q') AS q, 'x'::e AS e",
			`postgres SELECT currval('public."q@b"') AS q, 'x'::public."e@b" AS e`},
		{"SELECT m(1) AS m FROM m(2) x", `SELECT "m@b"(1) AS m FROM "m@b"(2) x`},
		{"SELECT NEXTVAL('q'), m(1)", `SELECT nextval('public."q@b"') AS "NEXTVAL('q')", "m@b"(1) AS "m(1)"`},
		{"postgres SELECT nextval('q'), 'x'::e", `postgres SELECT nextval('public."q@b"'), 'x'::public."e@b" AS e`},
		{"SELECT (SELECT 1 FROM t x)", `SELECT (SELECT 1 FROM public."t@b" x) AS "(SELECT 1 FROM t x)"`},
		{"CREATE MACRO f(e) AS TABLE SELECT e FROM t x", `CREATE MACRO f(e) AS TABLE SELECT e FROM public."t@b" x`},
	} {
		o := catalog.Object{Name: "v", Text: c.text}
		if strings.HasPrefix(c.text, "CREATE") {
			o.Name = syntax.MacroName("f")
		}
		got, changed := o.Renamed(RewriteNames, renamed, existed)
		if _, err := parseStored[syntax.Statement](got.Text, sqltext.NoVersion); err != nil {
			t.Errorf("%s: %v", got.Text, err)
		} else if got.Text != c.want || changed != (c.text != c.want) {
			t.Errorf("%s: got %s, %t", c.text, got.Text, changed)
		}
	}
}
