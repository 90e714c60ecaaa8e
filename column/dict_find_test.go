package column

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/internal/stringhash"
)

// numberedString returns strings of 0 to about 50 bytes that differ for different numbers.
func numberedString(i int) string {
	if i == 0 {
		return ""
	}
	return fmt.Sprint(strings.Repeat("u", i%23), i, strings.Repeat("@", i%3*9))
}

// shuffledDict returns a dictionary of the first n numbered strings.
func shuffledDict(r *rand.Rand, n int) *Dict {
	strs := make([]string, n)
	for code, i := range r.Perm(n) {
		strs[code] = numberedString(i)
	}
	return NewDict(strs)
}

func someNumberedStrings(r *rand.Rand, most, below int) []string {
	strs := make([]string, 1+r.IntN(most))
	for i := range strs {
		strs[i] = numberedString(r.IntN(below))
	}
	return strs
}

func TestFindAllFindsWhatFindFinds(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for _, n := range []int{0, 1, 63, 64, 1000, 20000} {
		d := shuffledDict(r, n)
		for range 10 {
			strs := someNumberedStrings(r, 2000, 2*n+1)
			var want []uint32
			for _, s := range strs {
				if code, ok := d.Find(s); ok {
					want = append(want, code)
				}
			}
			slices.Sort(want)
			if got := d.FindAll(strs); !slices.Equal(got, slices.Compact(want)) {
				t.Fatalf("%d of %d strings are found", len(got), n)
			}
		}
	}
}

func TestNarrowCodesKeepsTheListedStringsAndFewOthers(t *testing.T) {
	const n = 30001
	r := rand.New(rand.NewPCG(1, 1))
	d := shuffledDict(r, n)
	frame, err := d.AppendPaged(nil)
	if err != nil {
		t.Fatal(err)
	}
	a := &Array{Type: String, Layout: Code32, N: n, C32: inverse(d.Rank())}
	var u Unpacker
	for range 20 {
		strs := append(someNumberedStrings(r, 50, 2*n), d.Value(a.C32[0]), d.Value(a.C32[n-1]), "\xff")
		candidates := fullBitmap(n)
		if err := u.NarrowCodes(candidates, a, frame, strs, math.MaxInt64); err != nil {
			t.Fatal(err)
		}
		rows := setBits(candidates)
		if len(rows) > n/10 {
			t.Errorf("%d rows are left for %d strings", len(rows), len(strs))
		}
		for _, code := range d.FindAll(strs) {
			if !slices.Contains(rows, int32(d.Rank()[code])) {
				t.Fatalf("%q is ruled out", d.Value(code))
			}
		}
	}
}

func TestCodesStayWhileGoroutinesEnlargeTheTable(t *testing.T) {
	const distinct, rows = 100000, 60000
	d := NewDictBuilder(0)
	var wg sync.WaitGroup
	var texts [6][]string
	var codes [6][rows]uint32
	for w := range texts {
		wg.Go(func() {
			r := rand.New(rand.NewPCG(uint64(w), 1))
			var text []byte
			var start, end []uint32
			for range rows {
				s := numberedString(r.IntN(distinct))
				start, text = append(start, uint32(len(text))), append(text, s...)
				end, texts[w] = append(end, uint32(len(text))), append(texts[w], s)
			}
			if !d.Codes(codes[w][:], text, start, end, rows) {
				t.Error("a string was refused")
			}
		})
	}
	wg.Wait()
	dict := d.Dict()
	for w := range texts {
		for row, s := range texts[w] {
			if got := dict.Value(codes[w][row]); got != s {
				t.Fatalf("%q has the code of %q", s, got)
			}
		}
	}
	if n := len(slices.Compact(slices.Sorted(slices.Values(dict.Strings())))); n != dict.Len() {
		t.Errorf("%d strings have %d codes", n, dict.Len())
	}
}

func TestStringsThatAreAddedWhileTheTableGrowsKeepTheirCodes(t *testing.T) {
	const before = stringhash.CachedSlots / 2
	for _, meanwhile := range []int{0, 10, 5 * batchRows, 9 * before} { // the last would overfill the new slots
		synctest.Test(t, func(t *testing.T) {
			d := NewDictBuilder(0)
			for i := range before + 1 {
				d.Code(numberedString(i))
			}
			old := d.view()
			d.enlarging = true
			var others sync.WaitGroup
			others.Go(func() {
				for i := range meanwhile {
					d.Code(numberedString(before + i))
				}
			})
			synctest.Wait()
			d.mu.Lock()
			if added := d.table.size() - before; added < min(meanwhile, 5*batchRows) || cap(d.table.text) != cap(old.text) {
				t.Errorf("%d of %d strings were added, to a text of %d bytes", added, meanwhile, cap(d.table.text))
			}
			d.enlarge(old, dictSizes{old.nextSlots(), 2 * cap(old.off), 2 * cap(old.text)})
			d.mu.Unlock()
			others.Wait()
			if len(d.table.slots) <= len(old.slots) {
				t.Errorf("the table has not grown beside %d strings", meanwhile)
			}
			for i := range before + meanwhile {
				if code, _ := d.Code(numberedString(i)); int(code) != i {
					t.Fatalf("string %d of %d has the code %d", i, before+meanwhile, code)
				}
			}
		})
	}
}

func TestNoLargePartOfADictionaryGrowsUnderItsLock(t *testing.T) {
	d, reserved := NewDictBuilder(0), 0
	d.Ask(func(n int64) error {
		reserved += int(n)
		return nil
	})
	for i := range firstCheck - 1 {
		s := numberedString(i)
		d.mu.Lock()
		d.makeRoom(1, len(s))
		old := d.table
		d.code(s, stringhash.Of(s))
		now := d.table
		d.mu.Unlock()
		for part, sizes := range [][2]int{
			{slotBytes * len(old.slots), slotBytes * len(now.slots)},
			{4 * cap(old.off), 4 * cap(now.off)},
			{cap(old.text) + textPadding, cap(now.text) + textPadding},
		} {
			if sizes[0] >= leastEnlarged && sizes[1] != sizes[0] {
				t.Fatalf("string %d has made part %d grow from %d bytes", i, part, sizes[0])
			}
		}
		if used := slotBytes*(len(now.slots)-firstSlots) + cap(now.text); i > 100 && reserved < used {
			t.Fatalf("%d strings take %d bytes, but %d are reserved", i, used, reserved)
		}
	}
}
