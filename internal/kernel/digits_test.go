package kernel

import (
	"math"
	"math/rand"
	"regexp"
	"strconv"
	"testing"
)

// randomFields returns n fields, most of which are numbers, with other bytes between them.
func randomFields(r *rand.Rand, n int) (f Fields, texts []string) {
	f.Stride = 2 + r.Intn(6)
	f.Text, f.Bounds = []byte("12"), make([]uint32, n*f.Stride+2)
	for i := range n {
		text := make([]byte, r.Intn(1+r.Intn(20)))
		for k := range text {
			text[k] = byte('0' + r.Intn(10))
		}
		for k := 0; k < 3 && len(text) > 0; k++ {
			const others = "...-+/:e\x00\xb5"
			if r.Intn(5) == 0 {
				text[r.Intn(len(text))] = others[r.Intn(len(others))]
			}
		}
		texts = append(texts, []string{"", "", "-"}[r.Intn(3)]+string(text))
		f.Bounds[i*f.Stride] = uint32(len(f.Text) - 2)
		f.Text = append(f.Text, texts[i]...)
		f.Bounds[i*f.Stride+1] = uint32(len(f.Text))
		f.Text = append(f.Text, ">-12.34.56"[:1+r.Intn(9)]...)
	}
	f.Text = append(f.Text, make([]byte, FieldSlack)...)
	return f, texts
}

func TestNumbersAreReadExactlyOrNotAtAll(t *testing.T) {
	plainInt, plainFloat := regexp.MustCompile(`^-?(0|[1-9]\d*)$`), regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d*)?$`)
	check := func(r *rand.Rand, n int) []any {
		n = min(n, 3000)
		f, texts := randomFields(r, n)
		ints, floats := make([]int64, n), make([]float64, n)
		badInts, badFloats := mixed[uint8](r, n/8+1), mixed[uint8](r, n/8+1)
		f.ReadInts(ints, badInts)
		f.ReadFloats(floats, badFloats)
		for i, s := range texts {
			wantInt, _ := strconv.ParseInt(s, 10, 64)
			isRead := badInts[i/8]>>(i%8)&1 == 0
			if isRead != (len(s) <= longestInt && plainInt.MatchString(s)) || isRead && ints[i] != wantInt {
				t.Fatalf("in %s, %q is the INT %d, %v", Instructions(), s, ints[i], isRead)
			}
			want, _ := strconv.ParseFloat(s, 64)
			isRead, isExact := badFloats[i/8]>>(i%8)&1 == 0, math.Float64bits(floats[i]) == math.Float64bits(want)
			if isRead != (len(s) <= longestFloat && plainFloat.MatchString(s)) || isRead && !isExact {
				t.Fatalf("in %s, %q is the FLOAT %v, %v", Instructions(), s, floats[i], isRead)
			}
		}
		return nil
	}
	check(rand.New(rand.NewSource(1)), 3000)
	agree(t, "numbers", check)
}
