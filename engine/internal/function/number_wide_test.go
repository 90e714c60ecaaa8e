package function

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/decimal"
)

func TestWideNumbersAreWrittenAsTheFloatsThatHoldThem(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 50_000 {
		digits := fmt.Sprintf("%d%0*d", int64(r.Uint64())>>r.IntN(64), r.IntN(19), r.IntN(2))
		n, _, _ := decimal.Parse(fmt.Sprintf("%se%d", digits, 5-r.IntN(45)))
		want := n.Append([]byte("1."))
		if x, exact := n.Float64(); exact && math.Abs(x) < 1e17 {
			want = column.AppendFloat([]byte("1."), x)
		}
		if got := nested.AppendAsFloat([]byte("1."), n); string(got) != string(want) {
			t.Fatalf("got %s, want %s", got, want)
		}
		if x, _ := ParseFloat(n.String()); x != n.Nearest() {
			t.Fatalf("%s is read as %v", n, x)
		}
	}
}
