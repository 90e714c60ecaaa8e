package vector

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/kernel"
)

func TestSievePassesItsStringsAndFewOthers(t *testing.T) {
	for _, n := range []int{1, 300, 20000} {
		for _, format := range []string{"%d", "customer#%09d", "%08d.example.com", "%08x"} {
			sieve, others := NewSieve(n), 0
			for i := range n {
				sieve.Add(Fingerprint(fmt.Sprintf(format, i)))
			}
			for i := range n {
				if sieve.Passes(Fingerprint(fmt.Sprintf(format, i))) == 0 {
					t.Fatalf("%q of %d does not pass", fmt.Sprintf(format, i), n)
				}
				others += int(sieve.Passes(Fingerprint(fmt.Sprintf(format, n+i))))
			}
			if hasEnds := strings.Contains(format, "%0"); hasEnds && others > n/10 {
				t.Errorf("%d of %d other strings like %q pass", others, n, format)
			}
		}
	}
}

func TestSieveTreatsUUIDsAsTheStringsOfTheirBytes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for n := range 65 {
		sieve, ids, want := NewSieve(n), make([][kernel.UUIDBytes]byte, n), uint64(0)
		for i := range ids {
			binary.BigEndian.PutUint64(ids[i][r.IntN(9):], r.Uint64())
			if r.IntN(2) == 0 {
				sieve.Add(Fingerprint(string(ids[i][:])))
			}
		}
		for i := range ids {
			want |= sieve.Passes(Fingerprint(string(ids[i][:]))) << i
		}
		if got := sieve.PassingUUIDs(ids); got != want {
			t.Errorf("%b of %d UUIDs pass, want %b", got, n, want)
		}
	}
}
