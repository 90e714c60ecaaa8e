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
