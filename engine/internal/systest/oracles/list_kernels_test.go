package oracles

import (
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestListAndMadOverFramesEqualThoseOfTheirValues(t *testing.T) {
	t.Parallel()
	r := NewRand(*seed)
	for _, nodes := range windowEngines(t, 200) {
		for _, frame := range []string{
			"", "PARTITION BY i", "PARTITION BY i ORDER BY id", "ORDER BY id ROWS 7 PRECEDING",
			"ORDER BY id ROWS BETWEEN 2 FOLLOWING AND 4 FOLLOWING",
		} {
			vary(nodes, r)
			over := []string{"", " FILTER (WHERE id % 5 > 2)"}[r.IntN(2)] + " OVER (" + frame + ")"
			var lists, texts []string
			for _, x := range []string{"i", "f", "s", "i > 1", "DATE '2020-01-01' + i"} {
				lists = append(lists, "(LIST("+x+")"+over+")::VARCHAR")
				texts = append(texts, "'[' || STRING_AGG(TO_JSON("+x+"), ', ')"+over+" || ']'")
			}
			for _, x := range []string{"f", "id * id % 37", "DISTINCT id % 11"} {
				lists, texts = append(lists, "MAD("+x+")"+over), append(texts, "LIST_MAD(LIST("+x+")"+over+")")
			}
			query := func(xs []string) string { return "SELECT " + strings.Join(xs, ", ") + " FROM w ORDER BY id" }
			agree(t, nodes[0], query(lists), query(texts))
		}
	}
}

// Such lists come in several batches for each of the input.
func TestLongListsOverFramesStayWithTheirRows(t *testing.T) {
	t.Parallel()
	agree(t, OpenEngine(t, engine.Options{}), `SELECT i, LEN(a), a[-1], LEN(b), b[1], c FROM (
		SELECT i, LIST(i) OVER w AS a, LIST(-i) OVER (w ROWS 600 PRECEDING) AS b, LAG(i) OVER w AS c
		FROM RANGE(1200) r(i) WINDOW w AS (ORDER BY i)) ORDER BY i`,
		"SELECT i, i + 1, i, LEAST(i, 600) + 1, LEAST(600 - i, 0), NULLIF(i - 1, -1) FROM RANGE(1200) r(i) ORDER BY 1")
}

// A list has no leaves, so the reference has the key of the whole.
func TestStructsAreGroupedByLeavesAsByTheirKeys(t *testing.T) {
	t.Parallel()
	e, r := OpenEngine(t, engine.Options{}), NewRand(*seed)
	members := [][]string{{`"s"`, `"a"`, `"\u0061"`, `""`}, {`"f"`, `0.0`, `-0.0`, `1.5`}, {`"at"`, `"2024-01-31"`}}
	for i, object := range []func() string{
		func() string { return []string{"null", randomObject(r, members)}[min(r.IntN(9), 1)] },
		func() string { return fmt.Sprintf(`{"s": "s%d", "f": %d, "at": "2024-01-31"}`, r.IntN(3), r.IntN(4)) },
	} {
		var lines strings.Builder
		for id := range 1000 {
			fmt.Fprintf(&lines, `{"id": %d, "d": %s}`+"\n", id, object())
		}
		table := fmt.Sprint("t", i)
		RowsOf(t, e, "LOAD '"+WriteFile(t, "l.jsonl", lines.String())+"' INTO "+table)
		if got := Text(t, e, "EXPLAIN SELECT DISTINCT d FROM "+table, false); !strings.Contains(got, "d.s") {
			t.Errorf("no leaf is a key:\n%s", got)
		}
		for _, query := range []string{
			"SELECT x, x.s, x.f, x.at, n FROM (SELECT @ AS x, COUNT(*) n, MIN(id) id FROM # GROUP BY 1) ORDER BY id",
			"SELECT COUNT(DISTINCT @) FROM #",
			"SELECT @, id % 2, COUNT(*) FROM RANGE(1100) r(id) LEFT JOIN # USING (id) GROUP BY 1, 2 ORDER BY MIN(id)",
			"SELECT x, COUNT(*) FROM (SELECT @ AS x, id FROM #) GROUP BY ROLLUP (x) ORDER BY MIN(id), 2",
		} {
			query = strings.Replace(query, "#", table, 1)
			agree(t, e, strings.Replace(query, "@", "d", 1), strings.Replace(query, "@", "[d][1]", 1))
		}
	}
}

// s has a dictionary, and so have its lists.
func TestSplitStringsJoinToTheirTexts(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, engine.Options{})
	RowsOf(t, e, `CREATE TABLE t AS
		SELECT i, NULLIF(SUBSTR(',-a,,bé,a long part of it,,,-x,', 1 + i % 7, i % 33), 'a') AS s
		FROM RANGE(3000) r(i)`)
	for _, separator := range []string{"','", "',,'", "''", "IF(i % 2 = 0, 'a', '-')"} {
		with := strings.NewReplacer("@", "STRING_SPLIT(s, "+separator+")", "#", separator).Replace
		agree(t, e, with("SELECT ARRAY_TO_STRING(LIST_FILTER(@, lambda x: i >= 0), #), LEN(@) FROM t ORDER BY i"),
			with("SELECT s, LEN(LIST_REVERSE(@)) FROM t ORDER BY i"))
	}
}

// RAND keeps the map of the reference from being a constant.
func TestLookupsInConstantMapsEqualThoseInOthers(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, engine.Options{})
	for _, m := range []string{
		`MAP {'k1': 1, 'k2': NULL, 'k"': 3}`, `MAP {'k1': [1], 'k3': []}`, `'{"k1": 1, "k1": 2}'::JSON`, `'[1]'::JSON`,
	} {
		const query = `SELECT (%s)['k' || ['1', '2', '3', '"'][i %% 5]] FROM RANGE(20) r(i) ORDER BY i`
		agree(t, e, fmt.Sprintf(query, m), fmt.Sprintf(query, "IF(RAND() < 2, "+m+", NULL)"))
	}
}
