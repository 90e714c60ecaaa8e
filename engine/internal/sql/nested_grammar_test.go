package sql

import (
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

func TestColonSeparatesOrBeginsParameter(t *testing.T) {
	for text, want := range map[string]string{
		"l[a:b]": "", "l[a:b:c]": "", "l[1::2]": "", "l[:2]": "", "l[a::INT]": "", "l[:p]": "p", "l[:p::INT: :q]": "p q", "l[t.when:b]": "",
		"{a:b, if:c, 'd':e}": "", "{a: :p}": "p", "MAP {:k:v}": "k", "[CASE WHEN :p THEN :q ELSE :r END]": "p q r",
		"[x FOR x IN l IF :p]": "p", "f(l, lambda x:x + :p)": "p", "f(l, lambda x, i:i)": "", "(SELECT lambda FROM :file LIMIT :n)": "file n",
	} {
		got, err := syntax.Params("SELECT " + text)
		if err != nil || !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s has the parameters %q, %v; want %s", text, got, err, want)
		}
		if _, err := Parse("SELECT " + text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestGrammarOfNestedValues(t *testing.T) {
	for _, text := range []string{
		"a.b.c.d, f(x).a, (x).a[1].b, a.b.*, f(x).* EXCLUDE (a), l[1:], l[:], l[1:-:2], l[-1], m['k']", "[], [1,], ARRAY[[1], [2]], {}, MAP {}, MAP {1 + 1: 2}",
		"f(a := 1, b => 2), list_transform(l, x -> 1), list_reduce(l, (a, b) -> a + b), l.list_filter(x -> x > 1).len(), upper(j -> 'a')",
		"[x + 1 FOR x IN a || b IF x > 1 AND x < 9], x IN l, x NOT IN f(y), x IN [], x = ANY (a || b), x LIKE ANY (l), ARRAY(SELECT 1), j -> ['a']",
		"* FROM t, UNNEST(a, b) WITH ORDINALITY AS u(x, y, n), LATERAL UNNEST(c, recursive := true)", "array, map, lambda, f(lambda) FROM t lateral",
	} {
		if _, err := Parse("SELECT " + text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
	for _, text := range []string{"[1)", "{a: 1", "{1: 2}", "{a}", "l[]", "l[1:2:3:4]", "[x FOR x]", "a := 1", "x.", strings.Repeat("[", 101) + strings.Repeat("]", 101)} {
		if _, err := Parse("SELECT " + text); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}

func TestWrittenTypes(t *testing.T) {
	for text, want := range map[string]string{
		"integer[3][]": "INT[][]", "text ARRAY": "STRING[]", "json": "JSON", "decimal(10, 2)[]": "DECIMAL(10, 2)[]",
		`struct(a time, "b c" map(varchar(3), interval[]))`: `STRUCT(a TIME, "b c" MAP(STRING, INTERVAL[]))`,
		"struct()": "", "struct(a)": "", "struct(a int, a int)": "", "map(int)": "", "map(int[], int)": "", "int" + strings.Repeat("[]", 65): "",
	} {
		got, err := syntax.Standard.ParseType(text)
		if (err != nil) != (want == "") || err == nil && got.String() != want {
			t.Errorf("%s is %s, %v; want %s", text, got, err, want)
		}
	}
}
