package sor

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// Rows with a wrong number of fields are found among thousands, which the fast path reads, and have
// no say in the types.
func TestRowsWithOtherNumbersOfFieldsAreDropped(t *testing.T) {
	for _, end := range []string{"\n", "\r\n", ",\n"} {
		random, text := rand.New(rand.NewPCG(1, 2)), "a,b,c"+end
		var good, bad int64
		for i := range 3000 {
			switch n := random.IntN(400); {
			case n == 0 && i > 9:
				text, bad = text+"short\n", bad+1
			case n == 1 && i > 9:
				text, bad = text+"long,2,3,4,5\n", bad+1
			case i == 2900:
				text, good = text+"0.5,2,3"+end, good+1 // restarts the read
			default:
				text, good = text+fmt.Sprint(i, `,"x,y",`, []string{"", "7"}[n%2], end), good+1
			}
		}
		o := Options{Format: CSV, SQL: readoptions.Options{IgnoreErrors: readoptions.Yes}, Restart: func() error { return nil }}
		r, _, err := FromSource("t", strings.NewReader(text)).Read(t.Context(), o, func(Chunk) error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		if r.Rows != good || r.Dropped != bad || len(r.Fields) != 3 || r.Fields[0].Type != column.Float {
			t.Errorf("%q: %d rows and %d dropped, not %d and %d; %v", end, r.Rows, r.Dropped, good, bad, r.Fields)
		}
	}
}
