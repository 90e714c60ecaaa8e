package column

import (
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestAppendGivesWhatStringGives(t *testing.T) {
	for _, v := range []Value{
		Null(Bool), Null(Int), Null(Float), Null(String), BoolValue(true), BoolValue(false), IntValue(-1 << 63), IntValue(7),
		FloatValue(2), FloatValue(-1e300), FloatValue(0.1), StringValue(""), StringValue("text"),
	} {
		if got := string(v.Append([]byte("> "))); got != "> "+v.String() {
			t.Errorf("%v: got %q", v, got)
		}
	}
}

func TestFloatsHaveTheirShortestText(t *testing.T) {
	values := []float64{0, math.Copysign(0, -1), 1, -1, 0.1, 0.30000000000000004, 2.675, 1e-5, 9.99999e-6, 0.000011, 123456.789012, 1e9, 1e9 - 1e-6, 999999999.999999, 1e15, 1e16, 1e17, 5e-324, math.MaxFloat64}
	r := rand.New(rand.NewPCG(1, 2))
	for range testsize.Of(10_000, 100_000, 100_000) {
		x := float64(r.Int64N(1<<r.IntN(60)+1)) / math.Pow10(r.IntN(9))
		values = append(values, x, -x, math.Nextafter(x, 0), math.Nextafter(x, math.Inf(1)))
	}
	for _, x := range values {
		want := strconv.FormatFloat(x, 'f', -1, 64)
		if a := math.Abs(x); a != 0 && (a < 1e-5 || a >= 1e17) {
			want = strconv.FormatFloat(x, 'e', -1, 64)
		} else if !strings.Contains(want, ".") {
			want += ".0"
		}
		if got := FormatFloat(x); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
}
