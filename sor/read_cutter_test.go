package sor

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestGuessedCutsGiveTheRowsOfExactOnes(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	values := []string{"", "x", `"a,b"`, "\"two\nlines\"", "\"\n\"\"\n,\"", "\"a\r\n1,b,c\"", `5" wide`, `"open`, "\"\n1,b,c\n2,b,c\n3,b,c\n4,b,c\n\""}
	for round := range testsize.Of(50, 300, 300) {
		text, some := "n,a,b\n1,\"x\ny\",z\n", values[:len(values)-round%4]
		for range 40 {
			text += "7," + some[r.IntN(1+r.IntN(len(some)))] + "," + some[r.IntN(1+r.IntN(len(some)))] + "\n"
		}
		o := Options{Format: CSV, Delimiter: ',', Header: WithHeader, Threads: 1 + r.IntN(3), part: 1 + r.IntN(200), block: 1 + r.IntN(100)}
		want := mustRead(t, text, o)
		o.Restart = restarts
		if got := mustRead(t, text, o); !slices.Equal(got.lines(), want.lines()) || !slices.Equal(got.report.Problems, want.report.Problems) {
			t.Fatalf("%+v:\n%q\ngot  %q\nwant %q", o, text, got.lines(), want.lines())
		}
	}
}
