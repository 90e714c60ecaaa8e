package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// nestedForms has the expressions of each type. <T> is a place for one of the type T: I is an
// integer, S a string, B a condition, L a list of integers, W one of strings, P a struct, R a list
// of structs, G a list of lists, and M a map. Those without places come first.
var nestedForms = map[byte][]string{
	'I': {"n", "id % 3", "p.a", "LEN(<L>)", "LEN(<R>)", "(<L>)[<I> % 4]", "(<L>)[-1]", "(<P>).a", "(<R>)[1].a", "(<G>)[2][1]", "(<M>)['k1']",
		"LIST_SUM(<L>)::BIGINT", "LIST_MAX(<L>)", "LIST_COUNT(<W>)", "LIST_UNIQUE(<L>)::BIGINT", "LIST_POSITION(<L>, 2)::BIGINT", "CARDINALITY(<M>)::BIGINT",
		"LIST_REDUCE(LIST_APPEND(<L>, 1), lambda a, x: a + x)"},
	'S': {"s", "'w1'", "p.b", "(<W>)[1]", "(<P>).b", "LIST_MIN(<W>)", "(<R>)[-1].b"},
	'B': {"n > 2", "id % 2 = 0", "l IS NULL", "LIST_CONTAINS(<L>, <I>)", "LIST_CONTAINS(<W>, <S>)", "LIST_HAS_ANY(<L>, <L>)", "LIST_HAS_ANY(<W>, ['w1', 'w2'])",
		"LIST_HAS_ALL(<L>, <L>)", "(<L> IS NOT DISTINCT FROM <L>)", "(<P> IS DISTINCT FROM <P>)", "(<R> IS NULL)"},
	'L': {"l", "[1, 2]::BIGINT[]", "p.c", "[<I>, <I>]", "(<L>)[2:3]", "LIST_REVERSE(COALESCE(<L>, []))", "LIST_SORT(<L>)", "LIST_SORT(LIST_DISTINCT(<L>), 'DESC')",
		"LIST_CONCAT(<L>, [7], <L>)", "LIST_TRANSFORM(<L>, lambda x: x + n)", "LIST_TRANSFORM(<W>, lambda x, i: LENGTH(x) * i)", "LIST_FILTER(<L>, lambda x: x > n)",
		"LIST_TRANSFORM(<R>, lambda x: x.a)", "FLATTEN(<G>)", "(<G>)[1]", "(<P>).c", "MAP_VALUES(<M>)", "CASE WHEN <B> THEN <L> ELSE <L> END", "COALESCE(<L>, [0])",
		"RANGE(<I> % 4)", "CAST(CAST(<L> AS VARCHAR[]) AS BIGINT[])", "LIST_TRANSFORM(<G>, lambda x: LEN(x))"},
	'W': {"w", "['w1', NULL]", "STRING_SPLIT(s, '1')", "[<S>, <S>]", "LIST_SORT(<W>)", "MAP_KEYS(<M>)", "LIST_TRANSFORM(<L>, lambda x: 'w' || x)", "CAST(<L> AS VARCHAR[])",
		"LIST_FILTER(<W>, lambda x: x <> s)", "CASE WHEN <B> THEN <W> END"},
	'P': {"p", "r[1]", "r[2]", "{'a': <I>, 'b': <S>, 'c': <L>}", "(<R>)[1]", "CASE WHEN <B> THEN <P> ELSE <P> END", "CAST(<P> AS STRUCT(a BIGINT, b VARCHAR, c BIGINT[]))"},
	'R': {"r", "r[2:]", "[p]", "[<P>, <P>]", "LIST_TRANSFORM(<L>, lambda x: {'a': x, 'b': s, 'c': [x]})", "LIST_FILTER(<R>, lambda x: x.a > 1)", "LIST_CONCAT(<R>, [p])"},
	'G': {"g", "[l]", "[l, p.c]", "[<L>, <L>]", "LIST_TRANSFORM(<R>, lambda x: x.c)", "LIST_TRANSFORM(<G>, lambda x: LIST_TRANSFORM(x, lambda y: y * 2))", "COALESCE(<G>, g)"},
	'M': {"m", "MAP {'k1': n}", "MAP(['k0', 'k1'], [id, n])", "MAP {'k1': <I>, 'k2': <I>}", "CASE WHEN <B> THEN <M> ELSE m END"},
}

var typePlace = regexp.MustCompile(`<[A-Z]>`)

// fillNested returns a text with random expressions in its places.
func fillNested(r *rand.Rand, text string, depth int) string {
	return typePlace.ReplaceAllStringFunc(text, func(place string) string {
		forms := nestedForms[place[1]]
		if depth == 0 {
			forms = forms[:3]
		}
		return "(" + fillNested(r, forms[r.IntN(len(forms))], depth-1) + ")"
	})
}

const nestedTable = `
CREATE MACRO below(x, salt, n) AS (hash(x * 64 + salt) % n::UBIGINT)::BIGINT;
CREATE MACRO maybe(x, salt, v) AS CASE WHEN below(x, salt, 7) > 0 THEN v END;
CREATE MACRO numbers(x) AS maybe(x, 1, list_transform(range(below(x, 2, 5)), lambda k: maybe(x + k, 3, below(x + k, 4, 5))));
CREATE MACRO word(x) AS maybe(x, 5, 'w' || below(x, 6, 4));
CREATE MACRO pair(x) AS maybe(x, 7, {'a': maybe(x, 8, below(x, 9, 4)), 'b': word(x), 'c': numbers(x + 1)});
CREATE TABLE t AS SELECT id, maybe(id, 10, below(id, 11, 5)) AS n, word(id + 9) AS s, numbers(id) AS l, pair(id) AS p,
	maybe(id, 12, list_transform(range(below(id, 13, 4)), lambda j: word(3 * id + j))) AS w,
	maybe(id, 14, list_transform(range(below(id, 15, 4)), lambda j: pair(5 * id + j))) AS r,
	maybe(id, 16, list_transform(range(below(id, 17, 4)), lambda j: numbers(7 * id + j))) AS g,
	maybe(id, 18, MAP(['k' || below(id, 19, 2), 'k2'], [id % 5, maybe(id, 20, 3)])) AS m
FROM range(2500) r(id)`

func TestNestedExpressionsAnswerAsInDuckDB(t *testing.T) {
	e, err := openEau2(t.Context(), setup{Side: eau2Memory})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	d, err := openDuck(t.Context(), setup{Side: duckMemory})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	path := filepath.Join(t.TempDir(), "t")
	err = errors.Join(d.Run(t.Context(), nestedTable+"; COPY t TO '"+path+".parquet'; COPY t TO '"+path+".jsonl'"),
		e.Run(t.Context(), "LOAD '"+path+".parquet' INTO t"), e.Run(t.Context(), "COPY t TO '"+path+".arrow' WITH (typed)"),
		e.Run(t.Context(), "CREATE TABLE parsed AS SELECT * REPLACE (m::MAP(STRING, INT) AS m) FROM '"+path+".jsonl'"))
	if err != nil {
		t.Fatal(err)
	}
	sources := []string{"t", "'" + path + ".parquet'", "'" + path + ".arrow'", "parsed"}
	text := func(x string) string { return "REPLACE(CAST(TO_JSON(" + x + ") AS VARCHAR), ' ', '')" }
	shown := func(x string) string { return "CASE WHEN " + x + " IS NOT NULL THEN " + text(x) + " END" }
	queries := []string{
		"SELECT id, <I>, <S>, <B> FROM %s",
		"SELECT id, " + shown("x") + ", " + shown("y") + " FROM (SELECT id, <L> AS x, <W> AS y FROM %s WHERE <B>)",
		"SELECT id, " + shown("x") + ", " + shown("y") + ", x.a FROM (SELECT id, <P> AS x, <R> AS y FROM %s)",
		"SELECT id, " + shown("x") + ", " + shown("y") + " FROM (SELECT id, <G> AS x, <M> AS y FROM %s)",
		"SELECT id, x.b, LEN(x.c) FROM (SELECT id, UNNEST(<R>) AS x FROM %s)",
		"SELECT " + shown("x") + ", COUNT(*) FROM (SELECT <L> AS x FROM %s) GROUP BY x",
		"SELECT " + shown("x") + ", c FROM (SELECT {'k': <I>, 'v': <S>} AS x, COUNT(*) AS c FROM %s GROUP BY x)",
		"SELECT id FROM %s ORDER BY <P> NULLS LAST, <W> NULLS LAST, id LIMIT 20",
		"SELECT k, " + text("x") + ", y.a FROM (SELECT id %% 50 AS k, LIST(<L> ORDER BY id) AS x, ARG_MAX(<P>, id) AS y FROM %s GROUP BY k)",
	}
	r := rand.New(rand.NewPCG(4, 6))
	for i := range testsize.Of(180, 180, 720) {
		template, source := queries[i%len(queries)], sources[i/len(queries)%len(sources)]
		ours, theirs := fmt.Sprintf(template, source), fmt.Sprintf(template, "t")
		seed := r.Uint64()
		ours, theirs = fillNested(rand.New(rand.NewPCG(seed, 0)), ours, 3), fillNested(rand.New(rand.NewPCG(seed, 0)), theirs, 3)
		a, errA := read(t.Context(), e, ours, false)
		b, errB := read(t.Context(), d, theirs, false)
		if err := errors.Join(errA, errB, a.differs(b, 0)); err != nil {
			t.Errorf("%s: %v", ours, err)
		}
	}
}
