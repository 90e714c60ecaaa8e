package sql

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// hostile has texts that would cost the parser much memory or a deep tree.
var hostile = []struct {
	name, text, msg string
}{
	{"10 MB of parentheses", "SELECT " + strings.Repeat("(", 10<<20), "nested too deeply"},
	{"10 MB of tildes", "SELECT " + strings.Repeat("~", 10<<20) + "1", "signs in a row"},
	{"parentheses", "SELECT " + strings.Repeat("(", 30000) + "1", "nested too deeply"},
	{"closed parentheses", "SELECT " + strings.Repeat("(", 101) + "1" + strings.Repeat(")", 101), "nested too deeply"},
	{"tildes", "SELECT " + strings.Repeat("~", 50000) + "1", "signs in a row"},
	{"minus signs with spaces", "SELECT " + strings.Repeat("- ", 20000) + "1", "signs in a row"},
	{"NOTs", "SELECT " + strings.Repeat("NOT ", 10000) + "1", "signs in a row"},
	{"mixed signs", "SELECT " + strings.Repeat("!~- + NOT BINARY ", 3000) + "1", "signs in a row"},
	{"intervals", "SELECT " + strings.Repeat("INTERVAL ", 3000) + "1", "signs in a row"},
	{"CASEs", "SELECT " + strings.Repeat("CASE WHEN ", 5000) + "1", "nested too deeply"},
	{"CASEs in ELSE", "SELECT " + strings.Repeat("CASE WHEN 1 THEN 1 ELSE ", 2000) + "1" + strings.Repeat(" END", 2000), "nested too deeply"},
	{"subqueries", strings.Repeat("SELECT (", 5000) + "1", "nested too deeply"},
	{"derived tables", strings.Repeat("SELECT * FROM (", 4000) + "1", "nested too deeply"},
	{"WITHs", strings.Repeat("WITH x AS (", 5000) + "1", "nested too deeply"},
	{"UNIONs", "SELECT 1" + strings.Repeat(" UNION SELECT 1", 4000), "SELECTs in a statement"},
	{"ANDs", "SELECT 1" + strings.Repeat(" AND 1", 10500), "operators in a statement"},
	{"joins", "SELECT 1 FROM t" + strings.Repeat(" JOIN t", 8000), "more than 200 joins"},
	{"outer joins", "SELECT 1 FROM t" + strings.Repeat(" LEFT JOIN t", 5000), "more than 200 joins"},
	{"commas in FROM", "SELECT 1 FROM t" + strings.Repeat(",t", 30000), "more than 200 joins"},
	{"a long sum", "SELECT 1" + strings.Repeat("+1", 9000), "nested too deeply"},
	{"IS NULLs", "SELECT 1" + strings.Repeat(" IS NULL", 7000), "nested too deeply"},
	{"functions", "SELECT " + strings.Repeat("ABS(", 15000) + "1", "nested too deeply"},
	{"a SELECT that ends in a dot", "FROM t SELECT.a", "syntax error at ."},
	{"WITHIN GROUP after a query", "(SELECT 1) WITHIN GROUP", "must follow a call"},
	{"WITHIN GROUP without an order", "SELECT PERCENTILE_CONT(0.5) WITHIN GROUP (ORDER) FROM t", "needs an expression"},
	{"a NUL byte", "SELECT 1 \x00 + 1", "NUL byte"},
	{"a NUL byte in a name", "SELECT `a\x00b`", "NUL byte"},
	{"bytes that are not UTF-8", "SELECT \xff\xfe", "not UTF-8"},
	{"a misplaced mark", "SELECT a\xff FROM t", "not UTF-8"},
	{"queries that double", doubling(40), "too large"},
	{"stars that multiply", enclosed(10, "SELECT *, *, *, * FROM (", "SELECT 1 AS x", ") q"), "at most 4096 columns"},
	{"wide queries", "WITH w AS (SELECT 1" + strings.Repeat(", 1", 4000) + ") SELECT 1 FROM w" + strings.Repeat(" UNION ALL SELECT 1 FROM w", 400), "too large"},
	{"joins of wide queries", "WITH w AS (SELECT 1" + strings.Repeat(", 1", 4000) + ") SELECT 1 FROM w" + selfJoins(90), "too large"},
	{"BETWEENs", "SELECT " + enclosed(40, "(", "a", " BETWEEN 0 AND 1)") + " FROM t", "too large"},
	{"INs", "SELECT a FROM t WHERE " + enclosed(40, "(", "a", " IN (a, 1, 2 + a))"), "too large"},
	{"CASEs of CASEs", "SELECT a FROM t ORDER BY " + enclosed(40, "CASE (", "a", ") WHEN a THEN 1 WHEN 2 THEN 2 END"), "too large"},
	{"rows", "SELECT a FROM t GROUP BY " + enclosed(40, "((", "a", ", 1, 1) < (a, 2, 3))"), "too large"},
	{"aggregates", "SELECT MAX(" + enclosed(14, "(", "a", " BETWEEN 0 AND 1)") + ")" + strings.Repeat(", 1 + MAX("+enclosed(14, "(", "a", " BETWEEN 0 AND 1)")+")", 20) + " FROM t", "too large"},
}

// enclosed returns core with n copies of head before it and n copies of tail after it.
func enclosed(n int, head, core, tail string) string {
	return strings.Repeat(head, n) + core + strings.Repeat(tail, n)
}

// selfJoins returns n joins with the table w.
func selfJoins(n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, " JOIN w AS x%d", i)
	}
	return b.String()
}

// doubling returns a statement with n WITH queries. Each uses the one before twice.
func doubling(n int) string {
	var b strings.Builder
	b.WriteString("WITH x0 AS (SELECT 1 AS a)")
	name := func(i int) string { return "x" + strings.Repeat("i", i) }
	b.WriteString(", x AS (SELECT a FROM x0)")
	for i := range n {
		b.WriteString(", " + name(i+1) + " AS (SELECT a FROM " + name(i) + " UNION ALL SELECT a FROM " + name(i) + ")")
	}
	b.WriteString(" SELECT * FROM " + name(n))
	return b.String()
}

func TestHostileTextFailsAtOnce(t *testing.T) {
	cat := newCatalogue("t a INT")
	for _, h := range hostile {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := bindText(h.text, cat, syntax.Standard)
		runtime.ReadMemStats(&after)
		var e *syntax.Error
		if !errors.As(err, &e) || !strings.Contains(e.Msg, h.msg) {
			t.Errorf("%s: got %v, want an error with %q", h.name, err, h.msg)
			continue
		}
		if got := len(e.Detail()); got > 1000 {
			t.Errorf("%s: the error is %d bytes long", h.name, got)
		}
		if got := after.TotalAlloc - before.TotalAlloc; got > 64<<20 {
			t.Errorf("%s: took %d MB", h.name, got>>20)
		}
	}
}

func TestLargeStatementsWithinTheLimits(t *testing.T) {
	cat := newCatalogue("t a INT, flag BOOL")
	for name, text := range map[string]string{
		"a long IN list":     "SELECT a FROM t WHERE a IN (1" + strings.Repeat(",12345", 9000) + ")",
		"many columns":       "SELECT a" + strings.Repeat(", a + 1", 4000) + " FROM t",
		"many conditions":    "SELECT a FROM t WHERE a = 1" + strings.Repeat(" OR a = 2", 4000),
		"many branches":      "SELECT CASE a" + strings.Repeat(" WHEN 1 THEN 2", 1500) + " END FROM t",
		"many UNIONs":        "SELECT a FROM t" + strings.Repeat(" UNION ALL SELECT a FROM t", 400),
		"many joins":         "SELECT 1 FROM t" + strings.Repeat(" LEFT JOIN (SELECT 1) ON 1", 100) + strings.Repeat(", (SELECT 1)", 100),
		"many WITHs":         "WITH x AS (SELECT a FROM t)" + strings.Repeat(", "+strings.Repeat("y", 3)+"z AS (SELECT 1)", 1) + " SELECT * FROM x",
		"nested parentheses": "SELECT " + strings.Repeat("(", 90) + "a" + strings.Repeat(")", 90) + " FROM t",
		"nested CASEs":       "SELECT " + strings.Repeat("CASE WHEN flag THEN 1 ELSE ", 90) + "1" + strings.Repeat(" END", 90) + " FROM t",
		"a long sum":         "SELECT a" + strings.Repeat("+1", 900) + " FROM t",
		"a long string":      "SELECT '" + strings.Repeat("x", 60000) + "'",
	} {
		if _, err := bindText(text, cat, syntax.Standard); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestTheLengthCanBeLimited(t *testing.T) {
	text := "SELECT 1 IN (1" + strings.Repeat(",-123456789", 20000) + ")"
	if _, err := (syntax.Parser{Functions: functionsOf{}, Limits: syntax.Limits{Bytes: 100 << 10}}).Parse(text); err == nil {
		t.Error("a statement of 200 KB passed a limit of 100 KB")
	}
	if _, err := Parse(text); err != nil {
		t.Error(err)
	}
}

// endingContext ends after some calls of Err.
type endingContext struct {
	context.Context
	looks int
}

func (c *endingContext) Err() error {
	if c.looks--; c.looks < 0 {
		return context.Canceled
	}
	return nil
}

func TestBindingLooksAtItsContextForEachExpression(t *testing.T) {
	st, err := Parse("SELECT a" + strings.Repeat(", a + 1", 1000) + " FROM t")
	if err != nil {
		t.Fatal(err)
	}
	ctx := &endingContext{t.Context(), 100}
	if _, err := Bind(ctx, st.(*syntax.Select).Query, newCatalogue("t a INT"), nil); !errors.Is(err, context.Canceled) || ctx.looks != -1 {
		t.Errorf("%v, and %d more looks", err, -1-ctx.looks)
	}
}
