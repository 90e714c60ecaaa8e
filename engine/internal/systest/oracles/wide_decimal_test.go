package oracles

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// wideColumns are the columns of a table of random numbers, with their digits before and after the
// point. Some have fewer than their type allows, so that statistics matter.
var wideColumns = []struct {
	name, sqlType string
	whole, scale  int
}{
	{"price", "DECIMAL(12, 2)", 4, 2}, {"rate", "DECIMAL(10, 6)", 1, 6}, {"total", "DECIMAL(15, 2)", 13, 2},
	{"cents", "DECIMAL(18, 2)", 16, 2}, {"spark", "DECIMAL(38, 18)", 4, 2}, {"wei", "DECIMAL(38, 18)", 6, 18},
	{"serial", "DECIMAL(20, 0)", 20, 0}, {"qty", "INT", 2, 0}, {"big", "INT", 18, 0},
}

const wideGroups = 4

// wideRow has the values of wideColumns. nil is NULL.
type wideRow []*big.Rat

func randomDigits(r *rand.Rand, whole, scale int) string {
	var b strings.Builder
	if r.IntN(3) == 0 {
		b.WriteByte('-')
	}
	for i := range whole + scale {
		if i == whole {
			b.WriteByte('.')
		}
		b.WriteByte(byte('0' + r.IntN(10)))
	}
	return b.String()
}

func ratOf(s string) *big.Rat {
	x, _ := new(big.Rat).SetString(s)
	return x
}

// createWide makes the table `declared` of random rows, and the view `casts` of their texts.
func createWide(t *testing.T, e *Engine, rows int) (all []wideRow) {
	r, declared, texts, casts := NewRand(7), "id INT, g INT", "id INT, g INT", "id, g"
	for _, c := range wideColumns {
		declared, texts = declared+", "+c.name+" "+c.sqlType, texts+", "+c.name+" STRING"
		casts += fmt.Sprintf(", %s::%s AS %[1]s", c.name, c.sqlType)
	}
	var literals, quoted []string
	for id := range rows {
		row, plain := make(wideRow, len(wideColumns)), fmt.Sprintf("(%d, %d", id, id%wideGroups)
		text := plain
		for i, c := range wideColumns {
			s := randomDigits(r, c.whole, c.scale)
			if r.IntN(12) > 0 {
				row[i], plain, text = ratOf(s), plain+", "+s, text+", '"+s+"'"
			} else {
				plain, text = plain+", NULL", text+", NULL"
			}
		}
		all, literals, quoted = append(all, row), append(literals, plain+")"), append(quoted, text+")")
	}
	for _, stmt := range []string{
		"CREATE TABLE declared (" + declared + ")", "INSERT INTO declared VALUES " + strings.Join(literals, ", "),
		"CREATE TABLE texts (" + texts + ")", "INSERT INTO texts VALUES " + strings.Join(quoted, ", "),
		"CREATE VIEW casts AS SELECT " + casts + " FROM texts",
	} {
		RowsOf(t, e, stmt)
	}
	return all
}

// wideExpr is an expression of DECIMALs, with its exact value and a limit for its digits.
type wideExpr struct {
	sql          string
	of           func(wideRow) *big.Rat
	whole, scale int
}

func wideLeaf(r *rand.Rand, decimals bool) wideExpr {
	i := r.IntN(len(wideColumns) + 2)
	switch {
	case i < len(wideColumns) && (!decimals || wideColumns[i].sqlType != "INT"):
		c := wideColumns[i]
		return wideExpr{c.name, func(row wideRow) *big.Rat { return row[i] }, c.whole, c.scale}
	case decimals:
		return wideLeaf(r, true)
	}
	whole, scale := 1+r.IntN([]int{2, 20}[r.IntN(2)]), r.IntN([]int{3, 12}[r.IntN(2)])
	s := randomDigits(r, whole, scale)
	place := []string{"(%s)", "(SELECT %s)", "(SELECT v FROM (VALUES (%s)) v(v))"}[r.IntN(3)]
	return wideExpr{fmt.Sprintf(place, s), func(wideRow) *big.Rat { return ratOf(s) }, whole, scale}
}

// randomWide returns an expression whose parts have at most 35 digits, so that sums have 38.
func randomWide(r *rand.Rand, depth int) wideExpr {
	if depth == 0 {
		return wideLeaf(r, true)
	}
	a, b := randomWide(r, depth-1), wideLeaf(r, false)
	if r.IntN(3) == 0 {
		b = randomWide(r, r.IntN(depth))
	}
	if r.IntN(2) == 0 {
		a, b = b, a
	}
	x := wideExpr{whole: max(a.whole, b.whole) + 1, scale: max(a.scale, b.scale)}
	binary := func(form string, op func(z, x, y *big.Rat) *big.Rat) {
		x.sql, x.of = fmt.Sprintf(form, a.sql, b.sql), func(row wideRow) *big.Rat {
			if p, q := a.of(row), b.of(row); p != nil && q != nil {
				return op(new(big.Rat), p, q)
			}
			return nil
		}
	}
	switch r.IntN(9) {
	case 0:
		binary("(%s + %s)", (*big.Rat).Add)
	case 1:
		binary("(%s - %s)", (*big.Rat).Sub)
	case 2:
		binary("ROUND(ABS(%s - %s), 1)", func(z, p, q *big.Rat) *big.Rat { return ratOf(z.Abs(z.Sub(p, q)).FloatString(1)) })
	case 3:
		binary("CASE WHEN %s > %s THEN %[1]s WHEN %[1]s <= %[2]s THEN %[2]s END", func(_, p, q *big.Rat) *big.Rat {
			return slices.MaxFunc([]*big.Rat{p, q}, (*big.Rat).Cmp)
		})
	case 4:
		x.sql, x.of = "COALESCE("+a.sql+", "+b.sql+")", func(row wideRow) *big.Rat {
			if p := a.of(row); p != nil {
				return p
			}
			return b.of(row)
		}
	default:
		binary("(%s * %s)", (*big.Rat).Mul)
		x.whole, x.scale = a.whole+b.whole, a.scale+b.scale
	}
	if x.whole+x.scale > 35 {
		return randomWide(r, depth)
	}
	return x
}

func sumOf(xs []*big.Rat) (sum *big.Rat) {
	for _, x := range xs {
		if x != nil && sum == nil {
			sum = new(big.Rat)
		}
		if x != nil {
			sum.Add(sum, x)
		}
	}
	return sum
}

// wideQueries returns queries with one column for the expression $x over $t, and their rows.
func wideQueries(values []*big.Rat) map[string][]*big.Rat {
	sorted := slices.SortedFunc(slices.Values(slices.DeleteFunc(slices.Clone(values), func(x *big.Rat) bool { return x == nil })), (*big.Rat).Cmp)
	distinct := slices.CompactFunc(slices.Clone(sorted), func(a, b *big.Rat) bool { return a.Cmp(b) == 0 })
	var running, sums []*big.Rat
	for i := range values {
		running = append(running, sumOf(values[max(0, i-3):i+1]))
	}
	for g := range wideGroups {
		var own []*big.Rat
		for i := g; i < len(values); i += wideGroups {
			own = append(own, values[i])
		}
		sums = append(sums, sumOf(own))
	}
	return map[string][]*big.Rat{
		"SELECT $x AS v FROM $t ORDER BY id":                                                                                      values,
		"SELECT ($x)::STRING FROM $t ORDER BY id":                                                                                 values,
		"SELECT SUM($x) FROM $t":                                                                                                  {sumOf(values)},
		"SELECT SUM($x) FROM $t JOIN RANGE(9) r(k) ON k = g GROUP BY k ORDER BY k":                                                sums,
		"SELECT SUM(v) FILTER (WHERE g = 1) FROM (SELECT g, $x AS v FROM $t)":                                                     sums[1:2],
		"SELECT SUM($x) OVER (ORDER BY id ROWS 3 PRECEDING) FROM $t ORDER BY id":                                                  running,
		"SELECT $x AS v FROM $t WHERE v IS NOT NULL ORDER BY v":                                                                   sorted,
		"SELECT MAX($x) FROM $t":                                                                                                  sorted[len(sorted)-1:],
		"SELECT $x AS v FROM $t WHERE v IS NOT NULL UNION SELECT MIN($x) FROM $t ORDER BY 1":                                      distinct,
		"WITH w AS MATERIALIZED (SELECT $x v FROM $t) SELECT v FROM w JOIN w u USING (v) GROUP BY v ORDER BY v":                   distinct,
		"SELECT DISTINCT $x AS v FROM $t WHERE v IN (SELECT $x FROM $t) ORDER BY v":                                               distinct,
		"WITH w AS (SELECT id, $x v FROM $t) SELECT (SELECT MIN(v) FROM w u WHERE u.id = w.id AND u.v >= w.v) FROM w ORDER BY id": values,
	}
}

// DuckDB and PostgreSQL compute these exactly, so their digits are those of rational numbers.
func TestWideDecimalsAgreeWithRationalNumbers(t *testing.T) {
	nodes := OpenNodes(t, 3, 1, Options{Threads: 1})
	ForcePlans(nodes)
	for i, e := range []*Engine{OpenEngine(t, Options{Threads: 2}), nodes[0]} {
		rows, r := createWide(t, e, 60), NewRand(uint64(i))
		for range testsize.Of(4, 30, 600) {
			x, table := randomWide(r, r.IntN(4)), []string{"declared", "casts"}[r.IntN(2)]
			values := make([]*big.Rat, len(rows))
			for i, row := range rows {
				values[i] = x.of(row)
			}
			for query, want := range wideQueries(values) {
				checkDigits(t, e, strings.NewReplacer("$x", x.sql, "$t", table).Replace(query), want)
			}
		}
	}
}

func checkDigits(t *testing.T, e *Engine, query string, want []*big.Rat) {
	t.Helper()
	rows, err := e.Query(t.Context(), query)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	_, got := ReadAll(t, rows, nil)
	if len(got) != len(want) || len(rows.Warnings()) > 0 {
		t.Fatalf("%s: %d rows, not %d; warnings: %q", query, len(got), len(want), rows.Warnings())
	}
	for i, row := range got {
		if row[0].Valid != (want[i] != nil) || row[0].Valid && ratOf(row[0].String()).Cmp(want[i]) != 0 {
			t.Fatalf("%s: row %d is %s, not %v", query, i, row[0], want[i])
		}
	}
}
