package kernel

import (
	"math"
	"math/rand"
	"testing"
)

func TestScatterSumsAgree(t *testing.T) {
	agree(t, "ScatterSums", func(r *rand.Rand, n int) (all []any) {
		const stride = 9
		records := 1 + r.Intn(20)
		p, off, columns := make([]uint64, records*stride), make([]uint32, n), make([][]float64, 1+r.Intn(4))
		for i := range off {
			off[i] = uint32(r.Intn(records)*stride + 1)
			for k := range columns {
				columns[k] = append(columns[k], math.Ldexp(r.NormFloat64(), r.Intn(80)))
			}
		}
		ScatterSums(p, off, columns)
		for at := 0; at < len(p); at += stride {
			all = append(all, p[at:at+1+len(columns)], p[at+5:at+5+len(columns)])
		}
		return all
	})
}

// The nodes of a cluster may have different processors. The bits are those of amd64.
func TestFloatSumsHaveTheSameBitsOnAllProcessors(t *testing.T) {
	if !fast {
		t.Skip("the plain loop of SumFloat has fewer lanes")
	}
	r := rand.New(rand.NewSource(1))
	var digest uint64
	for _, n := range lengths[1:] {
		v := make([]float64, n+1)
		for i := range v {
			v[i] = math.Ldexp(float64(int64(r.Uint64())), -r.Intn(80))
		}
		s, c := SumFloat(v)
		p := SumProducts(v[1:], v)
		for _, x := range []float64{s, c, SumSquares(v, s/float64(len(v))), p.AB, p.AA, p.BB, p.Distance} {
			digest = 31*digest + math.Float64bits(x)
		}
	}
	if want := uint64(0x305c11dc70d71c98); digest != want {
		t.Errorf("the digest is %#x in %s, want %#x", digest, Instructions(), want)
	}
}
