package sor

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// mostlyRegular returns rows of three fields. Of those after the first, a few are odd.
func mostlyRegular(r *rand.Rand, format Format, rows int) string {
	header, pattern := "name,n,x", "%s,%d,%.2f"
	texts := []string{"word", "next", `"a,b"`, "", `"5"" wide"`}
	odd := []string{
		"", " ", header, "a", "a,1", "a,1,2,", "a,1,2,3", "\"a\nb\",1,2", "\"a,1,2\nb\",1,2", `5" wide,1,2`, "a,b,c",
		"\"a\rb\",1,2", "a\rb,1,2", "é,1,2", `"a"b,1,2`,
	}
	if format == SoR {
		header, pattern = "<a><2><2.5>", "<%s><%d><%.2f>"
		texts = []string{"word", "next", `"<a> 1e999"`, ""}
		odd = []string{
			"", " ", "<a>", "<a><1><2> ", "<a> <1><2>", "<a b><1><2>", "<a><1><2", "<a><1><1e999>", "<a><1><1.E999>",
			"<a><b><c>", "<a><1><" + strings.Repeat("9", 310) + ">", "<a><1><2>x", "x<a><1><2>",
			"<\"a\rb\"><1><2>", "<é><1><2>", `<a"b><1><2>`, `<"a"b"><1><2>`, "<a<b><1><2>",
		}
	}
	odd = append(odd, fmt.Sprintf(pattern, strings.Repeat("long", 200), 1, 2.0))
	lines := []string{header}
	for i := range rows {
		line := fmt.Sprintf(pattern, texts[r.IntN(len(texts))], 2+r.IntN(500), r.NormFloat64())
		if i > 200 && r.IntN(300) == 0 {
			line = odd[r.IntN(len(odd))]
		}
		lines = append(lines, line)
	}
	end := []string{"\n", "\r\n"}[r.IntN(2)]
	return strings.Join(lines, end) + end[:r.IntN(len(end)+1)]
}

func TestCountedRowsGiveTheReportOfMarkedOnes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 18))
	for round := range testsize.Of(100, 300, 3000) {
		o := Options{
			Format: []Format{SoR, CSV}[round%2], ForTable: true, Threads: 1 + r.IntN(2), ChunkRows: 1 + r.IntN(1000),
			MaxRow: 500 * r.IntN(2), OnError: OnError(r.IntN(2)), Use: &Use{First: 100},
			part: 1 + r.IntN(40_000), block: 1 + r.IntN(9000), vector: 1 + r.IntN(80),
		}
		text := mostlyRegular(r, o.Format, 2000)
		read := func(marksAll bool) (_ *Report, _ int64, failure string) {
			var rows atomic.Int64
			o.marksAll, o.Restart = marksAll, func() error { rows.Store(0); return nil }
			report, _, err := fromText(text).Read(t.Context(), o, func(c Chunk) error {
				rows.Add(int64(c.Arrays[2].N))
				if c.Arrays[2].N > 2*o.ChunkRows {
					t.Errorf("round %d: a chunk of %d rows", round, c.Arrays[2].N)
				}
				return nil
			})
			if err != nil {
				return nil, 0, err.Error()
			}
			return report, rows.Load(), ""
		}
		got, gotRows, gotFailure := read(false)
		want, wantRows, wantFailure := read(true)
		if !reflect.DeepEqual(got, want) || gotRows != wantRows || gotFailure != wantFailure {
			t.Fatalf("round %d: %d rows, %+v, %s\nwant %d, %+v, %s",
				round, gotRows, got, gotFailure, wantRows, want, wantFailure)
		}
	}
}
