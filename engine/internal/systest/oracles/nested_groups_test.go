package oracles

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// Aggregates, sorts and limits keep the children of nested values. || gives them the same values as
// texts.
func TestOperatorsOnChildrenGiveTheAnswersOfTheText(t *testing.T) {
	t.Parallel()
	r := NewRand(*seed)
	for _, nodes := range windowEngines(t, 200)[testsize.Of(1, 1, 0):] {
		e := nodes[0]
		var lines strings.Builder
		for id := range 200 {
			spelled := []string{"[%d,1]", "[%d, 1]", "[ %d,1]"}[r.IntN(1+id/70)]
			fmt.Fprintf(&lines, `{"id": %d, "i": %d, "spelled": `+spelled+"}\n", id, id%5, r.IntN(3))
		}
		RowsOf(t, e, "LOAD '"+WriteFile(t, "l.jsonl", lines.String())+"' INTO l")
		RowsOf(t, e, `CREATE TABLE n AS SELECT id, l.i, spelled, IF(id % 9 > 0, [id % 3, w.i], NULL) AS list, {'s': s, 'f': f} AS item,
			MAP(IF(id % 2 = 0, [1, 20], [20, 1]), [0, 0]) AS pairs FROM w JOIN l USING (id) ORDER BY id`)
		for x, typ := range map[string]string{
			"spelled": "INT[]", "list": "INT[]", "item": "STRUCT(s STRING, f FLOAT)", "pairs": "MAP(INT, INT)", "[list, [i]]": "INT[][]",
			"{'a': id % 3 - 1, 'b': (id // 150 << 60) - i}": "STRUCT(a INT, b INT)",
		} {
			text := fmt.Sprintf("(SELECT id, i, %s::VARCHAR || '' AS x FROM n)", x)
			for _, query := range []string{
				"SELECT i, COUNT(x), ANY_VALUE(x), ARG_MAX(x, id % 7), LAST(x) FROM @ GROUP BY i ORDER BY i",
				"SELECT x, id FROM @ ORDER BY i DESC, id", "SELECT x FROM @ WHERE x IS NULL ORDER BY id", "SELECT x FROM @ LIMIT 150 OFFSET 9",
				"SELECT i, LIST(x ORDER BY id DESC)::VARCHAR FROM @ GROUP BY i ORDER BY i",
			} {
				vary(nodes, r)
				children := strings.Replace(query, "@", fmt.Sprintf("(SELECT id, i, %s AS x FROM n)", x), 1)
				query = strings.Replace(query, "LIST(x ORDER BY id DESC)::VARCHAR",
					"'[' || STRING_AGG(COALESCE(x, 'null'), ', ' ORDER BY id DESC) || ']'", 1)
				agree(t, e, children, strings.Replace(query, "@", text, 1))
			}
			vary(nodes, r)
			first := "(SELECT x FROM %[1]s o WHERE o.i = g.i AND x IS NOT NULL ORDER BY x::%[2]s %[3]s, x %[3]s LIMIT 1)"
			agree(t, e, fmt.Sprintf("SELECT i, MIN(%s), MAX(%[1]s) FROM n GROUP BY i ORDER BY i", x),
				"SELECT i, "+fmt.Sprintf(first, text, typ, "ASC")+", "+fmt.Sprintf(first, text, typ, "DESC")+" FROM RANGE(5) g(i) ORDER BY i")
			agree(t, e, fmt.Sprintf("SELECT %s, COUNT(*) FROM n GROUP BY 1 ORDER BY MIN(id)", x),
				fmt.Sprintf("SELECT MIN(x), COUNT(*) FROM %s GROUP BY x::%s ORDER BY MIN(id)", text, typ))
		}
	}
}

func TestLiteralsAreGroupedAsTheirValues(t *testing.T) {
	t.Parallel()
	e := windowEngines(t, 200)[0][0]
	for _, x := range []string{"[i, id % 2]", "(i, s)", "{'f': f, 'b': i > 1}", "(NULLIF(i, 0), NULLIF(s, ''))", "[s, s || id % 2]", "[i, f]"} {
		RowsOf(t, e, "CREATE OR REPLACE TABLE made AS SELECT id, "+x+" AS x FROM w")
		for _, query := range []string{"SELECT COUNT(DISTINCT @) FROM #", "SELECT @, COUNT(*) FROM # GROUP BY 1 ORDER BY MIN(id)"} {
			agree(t, e, strings.NewReplacer("@", x, "#", "w").Replace(query), strings.NewReplacer("@", "x", "#", "made").Replace(query))
		}
	}
}

// A search of a constant list is an IN. RAND keeps the list of the reference from being a constant.
func TestSearchesOfConstantListsEqualThoseOfOthers(t *testing.T) {
	t.Parallel()
	e := windowEngines(t, 200)[0][0]
	for list, x := range map[string]string{
		"[1, 3]": "i", "[1, NULL]": "i + 1", "[0.5, 2]": "i", "[1, 2]": "f", "['a', '', NULL]": "s", "[NULL]::INT[]": "i", "[]::INT[]": "i",
		"[DATE '2020-01-02']": "DATE '2020-01-01' + i", "(SELECT LIST(NULLIF(i, 1)) FROM w)": "id", "[[1], [2]]": "[i]",
	} {
		query := fmt.Sprintf("SELECT LIST_CONTAINS(@, %s), %[1]s = ANY(COALESCE(@, NULL)), %[1]s <> ALL(COALESCE(@, NULL)) FROM w ORDER BY id", x)
		agree(t, e, strings.ReplaceAll(query, "@", list), strings.ReplaceAll(query, "@", "IF(RAND() < 2, "+list+", NULL)"))
	}
	if got := Text(t, e, "EXPLAIN ANALYZE FROM w WHERE LIST_CONTAINS((SELECT LIST(id) FROM w WHERE id < 2), i)", false); !strings.Contains(got, "i IN (0, 1)") {
		t.Errorf("the search is no IN:\n%s", got)
	}
}

func TestLongListsOfIntsAreSorted(t *testing.T) {
	t.Parallel()
	e := windowEngines(t, 200)[0][0]
	for _, x := range []string{"i", "id * 7 % 50 - 20", "big"} {
		agree(t, e, fmt.Sprintf("SELECT LIST_SORT(l), LIST_SORT(l, 'DESC') FROM (SELECT LIST(%s ORDER BY id) AS l FROM w)", x),
			fmt.Sprintf("SELECT LIST_SLICE(LIST(%s ORDER BY %[1]s NULLS LAST), 1, 200), LIST_SLICE(LIST(%[1]s ORDER BY %[1]s DESC NULLS LAST), 1, 200) FROM w", x))
	}
}
