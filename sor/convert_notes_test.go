package sor

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// typeOfColumn returns the type of the first column of a CSV, as a table gets it.
func typeOfColumn(t *testing.T, text string, o Options) string {
	t.Helper()
	o.ForTable, o.Header, o.Delimiter, o.Threads = true, WithHeader, ';', 1
	r, _, err := FromSource("t.csv", strings.NewReader(text)).Read(t.Context(), o, func(Chunk) error { return nil })
	if err != nil || r.Mismatches[0] != 0 {
		t.Fatalf("%q: %v, %+v", text, err, r)
	}
	return fmt.Sprint(r.Fields[0].Type, r.Declaration(0).Kind)
}

func TestKindsOfNumbersDoNotDependOnTheFirstRows(t *testing.T) {
	values := strings.Split("7|7|1234|-3|-1234|+5|+49301|+4930123456|0510|1.5|1.5|1.250|69.748|008.45|9535e6|1e-5|9007199254740993|89445000000000000001|"+
		`100000000000000000000|$5|$1,250.00|9,50|1,250|"1.250,00 €"|12%|20.25-|n/a||x|true`, "|")
	r := rand.New(rand.NewPCG(1, 1))
	for range testsize.Of(50, 500, 1500) {
		text := "a;b\n"
		for range 1 + r.IntN(3) {
			text += strings.Repeat(values[r.IntN(len(values))]+";"+"x\n", 1+r.IntN(3))
		}
		text = strings.Replace(text, "x\n", []string{"x\n", "3,5\n"}[r.IntN(2)], -1)
		want := typeOfColumn(t, text, Options{Sample: 100})
		for name, o := range map[string]Options{"survey": {Sample: -1, head: 1}, "restart": {head: 1, Restart: func() error { return nil }}} {
			if got := typeOfColumn(t, text, o); got != want {
				t.Fatalf("%s of %q: %s, want %s", name, text, got, want)
			}
		}
	}
}
