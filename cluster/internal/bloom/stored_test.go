package bloom

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/column"
)

func hashesUpTo(n int64) (hashes []uint64) {
	for i := range n {
		hashes = append(hashes, Add(0, column.IntValue(i), 1))
	}
	return hashes
}

// If these change, queries miss rows in existing directories.
func TestHashesAndStoredFiltersNeverChange(t *testing.T) {
	got := []uint64{Add(0, column.IntValue(-7), 1), xxh3.Hash(NewStored(hashesUpTo(500), 1000))}
	for _, n := range []int{0, 1, 4, 200} {
		got = append(got, AddString(0, strings.Repeat("0123abcd", n)))
	}
	const want = "[ea095d5e1a5f27c0 ef46981c981882cb 127d8fba3d005783 24a5c83db4287c2d 8c3ead6c7990cd48 d17eca0b9540045a]"
	if text := fmt.Sprintf("%x", got); text != want {
		t.Error("got", text)
	}
}

func TestFewAbsentKeysPassAStoredFilter(t *testing.T) {
	hashes := hashesUpTo(110_000)
	for bits, most := range map[int]int{6: 13_000, 16: 300, 24: 60} {
		s, passed := NewStored(hashes[:10_000], 10_000*bits/8), 0
		for _, h := range hashes[10_000:] {
			if s.MayHave(h) {
				passed++
			}
		}
		if passed > most {
			t.Errorf("%d bits: %d of 100000 pass", bits, passed)
		}
	}
}

func FuzzDamageHidesNoKey(f *testing.F) {
	hashes := hashesUpTo(500)
	whole := NewStored(hashes, 1000)
	f.Add(uint(0), uint(0), []byte{})
	f.Add(uint(9), uint(0), []byte{0})
	f.Add(uint(0), uint(0), make([]byte, 600))
	f.Add(uint(0), uint(0), []byte(whole[pageBytes:]))
	f.Add(uint(0), uint(pageBytes), []byte{})
	f.Add(uint(0), uint(900), []byte{})
	f.Fuzz(func(t *testing.T, at, cut uint, damage []byte) {
		s, n := slices.Clone(whole), uint(len(whole))
		copy(s[at%n:], damage)
		for i, h := range hashes {
			if !s[:n-cut%n].MayHave(h) {
				t.Fatalf("key %d is absent", i)
			}
		}
	})
}

func TestOnlyScatteredIDsLookLikeIDs(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for name, valueOf := range map[string]func(i int64) any{
		"id of 64 bits":  func(int64) any { return int64(r.Uint64()) },
		"id of 31 bits":  func(int64) any { return int64(r.Int32()) },
		"id in hex":      func(int64) any { return fmt.Sprintf("%016x", r.Uint64()) },
		"sorted numbers": func(i int64) any { return i << 40 },
		"sorted strings": func(i int64) any { return fmt.Sprintf("%016x", i) },
		"nanoseconds":    func(int64) any { return 17e17 + r.Int64N(1e15) },
		"id of 21 bits":  func(int64) any { return r.Int64N(2e6) },
		"dense numbers":  func(int64) any { return r.Int64N(2000) },
		"zeros":          func(int64) any { return int64(0) },
		"sentences":      func(int64) any { return fmt.Sprint("it took ", r.Int32()) },
		"long strings":   func(int64) any { return fmt.Sprintf("%090x", r.Uint64()) },
	} {
		b := column.NewBuilder(column.Int, nil)
		if _, ok := valueOf(0).(string); ok {
			b = column.NewBuilder(column.String, nil)
		}
		for i := range int64(1000) {
			switch v := valueOf(i).(type) {
			case string:
				b.AppendString(v)
			case int64:
				b.Append(column.IntValue(v))
			}
		}
		a := b.Finish()
		if got := LooksLikeIDs(a.Gather(Sample(a)), int(a.Stats.Distinct)); got != strings.HasPrefix(name, "id") {
			t.Errorf("%s: %v", name, got)
		}
	}
}
