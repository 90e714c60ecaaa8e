package pgtype

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestSetGivesTheValue(t *testing.T) {
	parts := []string{"t", "f", "\x00", "\x01", "\xff", "\x7f\xff\xff\xff", "\x00\x00\x10\x00", "1", "0", "-", "+", ".", " ", "_", "0x1", "p2", "e-999", "NaN", "inf",
		"9223372036854775807", "2024-02-29", "2023-02-29", " 10:30:00", "T10:30:00", "+02"}
	r := rand.New(rand.NewPCG(1, 2))
	for _, oid := range []OID{Bool, Int8, Float8, Text, Date, Timestamp} {
		for _, binary := range []bool{false, true} {
			fast, slow := NewDecoder(oid, binary, "x", nil), NewDecoder(oid, binary, "x", nil)
			for range 3000 {
				var data []byte
				for range r.IntN(4) {
					data = append(data, parts[r.IntN(len(parts))]...)
				}
				v := vector.Make(fast.engine.Storage, 1)
				err := fast.Set(v, 0, data)
				want, other := slow.Value(data)
				if fmt.Sprint(err) != fmt.Sprint(other) || err == nil && v.Value(0) != want {
					t.Fatalf("%d, binary %v, %q: %v and %v, want %v and %v", oid, binary, data, v.Value(0), err, want, other)
				}
			}
		}
	}
}
