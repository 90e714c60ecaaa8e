package main

import "testing"

// TestKeysReferToRows checks that a part in lineitem has a supplier that partsupp gives it.
func TestKeysReferToRows(t *testing.T) {
	for _, scale := range []float64{0.01, 0.5, 1} {
		k := keys{sizesAt(scale), sizesAt(1)}
		for part := int64(1); part <= k.full.parts; part++ {
			suppliers := map[int64]bool{}
			for nth := range int64(4) {
				supplier := supplierOf(part, nth, k.full.suppliers)
				suppliers[k.supplier(part, supplier)] = true
				if scale == 1 && (k.supplier(part, supplier) != supplier || k.part(part) != part) {
					t.Fatalf("part %d and supplier %d became %d and %d", part, supplier, k.part(part), k.supplier(part, supplier))
				}
			}
			for nth := range int64(4) {
				if s := supplierOf(k.part(part), nth, k.suppliers); !suppliers[s] || s > k.suppliers {
					t.Fatalf("scale %g: part %d has the suppliers %v, without %d", scale, part, suppliers, s)
				}
			}
		}
	}
}
