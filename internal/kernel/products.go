package kernel

// Products has sums over two vectors: of the products of their values, of the squares of each, and
// of the squares of their differences.
type Products struct{ AB, AA, BB, Distance float64 }

// productLanes is the number of partial sums. It is the same for all processors, and so are the
// results.
const productLanes = 8

// SumProducts returns the Products of two vectors of the same length.
func SumProducts(a, b []float64) (s Products) {
	b = b[:len(a)]
	n := len(a) / productLanes * productLanes
	if len(a) < 4*productLanes {
		n = 0
	}
	if n > 0 {
		var lanes [4][productLanes]float64
		if blocks(64) > 0 {
			productsBlocks(width, n, start(a), start(b), start(lanes[0][:]))
		} else {
			addProducts(&lanes, a[:n], b[:n])
		}
		for i := range productLanes {
			s = Products{s.AB + lanes[0][i], s.AA + lanes[1][i], s.BB + lanes[2][i], s.Distance + lanes[3][i]}
		}
	}
	for i := n; i < len(a); i++ {
		x, y := a[i], b[i]
		s = Products{s.AB + float64(x*y), s.AA + float64(x*x), s.BB + float64(y*y), s.Distance + float64((x-y)*(x-y))}
	}
	return s
}

func addProducts(lanes *[4][productLanes]float64, a, b []float64) {
	for i, x := range a {
		k, y := i%productLanes, b[i]
		lanes[0][k] += float64(x * y)
		lanes[1][k] += float64(x * x)
		lanes[2][k] += float64(y * y)
		lanes[3][k] += float64((x - y) * (x - y))
	}
}
