package main

// sizes are the numbers of rows that grow with the scale.
type sizes struct{ parts, suppliers, customers, orders int64 }

func sizesAt(scale float64) sizes {
	rows := func(n float64) int64 { return int64(n * scale) }
	return sizes{rows(200_000), rows(10_000), rows(150_000), rows(1_500_000)}
}

// keys bring the keys of the generator, which knows whole scales only, into the range that the
// tables have. They change nothing at a whole scale.
type keys struct {
	sizes
	full sizes // of the generator
}

func (k keys) part(key int64) int64 { return (key-1)%k.parts + 1 }

// customer keeps a third of the customers without orders, as the generator does: their keys are
// multiples of three.
func (k keys) customer(key int64) int64 { return (key-1)%(k.customers/3*3) + 1 }

// supplier returns the supplier of a part in place of the one that the generator gave it. A part
// has four suppliers, and partsupp and lineitem must agree on them.
func (k keys) supplier(part, key int64) int64 {
	nth := int64(0)
	for nth < 3 && supplierOf(part, nth, k.full.suppliers) != key {
		nth++
	}
	return supplierOf(k.part(part), nth, k.suppliers)
}

// supplierOf returns the nth supplier of a part, from 0, by the formula of the specification.
func supplierOf(part, nth, suppliers int64) int64 {
	return (part+nth*(suppliers/4+(part-1)/suppliers))%suppliers + 1
}
