package oracles

import (
	"fmt"
	"math/big"
	"math/rand"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// ledger is a table of random amounts, with its values as rational numbers. nil is NULL.
type ledger [][3]*big.Rat

const ledgerGroups = 5

func newLedger(r *rand.Rand, rows int) (l ledger, csv string) {
	var text strings.Builder
	text.WriteString("id,g,price,rate,amount\n")
	for i := range rows {
		row := [3]*big.Rat{big.NewRat(r.Int63n(1e6), 100), big.NewRat(r.Int63n(1000), 1000), big.NewRat(r.Int63n(2e7)-1e7, 100)}
		amount := row[2].FloatString(2)
		if r.Intn(9) == 0 {
			row[2], amount = nil, ""
		}
		fmt.Fprintf(&text, "%d,%d,%s,%s,%s\n", i, i%ledgerGroups, row[0].FloatString(2), row[1].FloatString(3), amount)
		l = append(l, row)
	}
	return l, text.String()
}

// ledgerExprs are expressions over a ledger, with their exact values.
var ledgerExprs = []struct {
	sql    string
	floats bool // its sum is right for FLOAT columns, too
	of     func(price, rate, amount *big.Rat) *big.Rat
}{
	{"price", true, func(price, _, _ *big.Rat) *big.Rat { return price }},
	{"amount", true, func(_, _, amount *big.Rat) *big.Rat { return amount }},
	{"price * (1 - rate)", false, func(price, rate, _ *big.Rat) *big.Rat {
		return new(big.Rat).Mul(price, new(big.Rat).Sub(big.NewRat(1, 1), rate))
	}},
	{"ROUND(amount * 0.15, 2) - price", false, func(price, _, amount *big.Rat) *big.Rat {
		if amount == nil {
			return nil
		}
		x, _ := new(big.Rat).SetString(new(big.Rat).Mul(amount, big.NewRat(15, 100)).FloatString(2))
		return x.Sub(x, price)
	}},
	// Without its rounding, the difference would have an error that the product makes visible.
	{"((price + 1000000000.01) - 1000000000 - price) * 123456789.5", false, func(_, _, _ *big.Rat) *big.Rat { return big.NewRat(1234567895, 1000) }},
}

// sum returns the sum of an expression over the rows from lo to hi, with a step.
func (l ledger) sum(of func(price, rate, amount *big.Rat) *big.Rat, lo, hi, step int) float64 {
	sum := new(big.Rat)
	for i := lo; i < hi; i += step {
		if x := of(l[i][0], l[i][1], l[i][2]); x != nil {
			sum.Add(sum, x)
		}
	}
	f, _ := sum.Float64()
	return f
}

func TestSumsOfDecimalsAgreeWithRationalNumbers(t *testing.T) {
	for _, c := range []struct {
		rows int
		e    *Engine
	}{{4099, OpenEngine(t, Options{Threads: 2})}, {23, OpenNodes(t, 3, 1, Options{Threads: 1})[0]}} {
		l, csv := newLedger(rand.New(rand.NewSource(1)), c.rows)
		RowsOf(t, c.e, "LOAD '"+WriteFile(t, "ledger.csv", csv)+"' INTO floats")
		RowsOf(t, c.e, "CREATE TABLE decimals AS SELECT id, g, price::DECIMAL(9, 2) price, rate::DECIMAL(3, 3) rate, amount::DECIMAL(9, 2) amount FROM floats")
		for n, x := range ledgerExprs {
			if !InShare(n, 4, 1) {
				continue
			}
			check := func(stmt string, want func(row int) float64) {
				tables := []string{"decimals"}
				if x.floats {
					tables = append(tables, "floats")
				}
				for _, table := range tables {
					stmt := strings.NewReplacer("$x", x.sql, "$t", table).Replace(stmt)
					for i, row := range RowsOf(t, c.e, stmt) {
						if got := row[0].Float; got != want(i) {
							t.Fatalf("%s: row %d of %d is %v, not %v", stmt, i, c.rows, got, want(i))
						}
					}
				}
			}
			check("SELECT SUM($x) FROM $t", func(int) float64 { return l.sum(x.of, 0, len(l), 1) })
			check("SELECT SUM($x), COUNT(*) FROM $t GROUP BY g ORDER BY g", func(g int) float64 { return l.sum(x.of, g, len(l), ledgerGroups) })
			check("SELECT SUM($x), MEDIAN($x) FROM $t GROUP BY g ORDER BY g", func(g int) float64 { return l.sum(x.of, g, len(l), ledgerGroups) })
			check("SELECT SUM($x), COUNT(*) FROM $t GROUP BY id // 2 ORDER BY id // 2 LIMIT 11", func(i int) float64 { return l.sum(x.of, 2*i, 2*i+2, 1) })
			check("SELECT SUM($x) FILTER (WHERE g = 1) FROM $t JOIN RANGE(9) r(k) ON k = g", func(int) float64 { return l.sum(x.of, 1, len(l), ledgerGroups) })
			check("SELECT SUM($x) OVER (ORDER BY id ROWS 3 PRECEDING) FROM $t ORDER BY id LIMIT 200", func(i int) float64 { return l.sum(x.of, max(0, i-3), i+1, 1) })
		}
	}
}

func TestDataFramesComputeWithDecimals(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE t AS SELECT x::DECIMAL(5, 2) x FROM (VALUES (0.1), (0.2), (0.07)) v(x)")
	rows, err := FromTable(e, "t").GroupBy().Agg(Sum(Col("x").Mul(1.1)), Max(Col("x").Add(0.1))).Collect(t.Context())
	if _, all := ReadAll(t, rows, err); all[0][0].Float != 0.407 || all[0][1].Float != 0.3 {
		t.Errorf("%v, not 0.407 and 0.3", all[0])
	}
}
