package kernel

import (
	"math/rand"
	"slices"
	"strings"
	"testing"
)

// rowsWithFaults returns n bytes or more of rows, in a few of which a byte is replaced. It has the
// capacity for whole blocks, with more rows in it.
func rowsWithFaults(r *rand.Rand, n int, fields []string, between string) []byte {
	var text []byte
	for width := 1 + r.Intn(20); len(text) < n+64; {
		row := make([]string, width)
		for i := range row {
			row[i] = fields[r.Intn(1+r.Intn(len(fields)))]
		}
		text = append(text, strings.Join(row, between)+[]string{"\n", "\n", "\r\n"}[r.Intn(3)]...)
	}
	for range r.Intn(3) {
		const faults = "<>\", \t\r\nEx\x00\xa2"
		text[r.Intn(n)] = faults[r.Intn(len(faults))]
	}
	return text[:n]
}

var (
	sorFields = []string{"<>", "<1>", "<-2.5>", `<"a <b> e">`, `<"">`, "<" + strings.Repeat("7", 70) + ">", "<1e5>"}
	csvFields = []string{"", "1", "a b", `"a,b"`, `""`, "\"two\r\nlines\"", strings.Repeat("7", 70), `"5"" wide"`}
)

func TestMarksAgree(t *testing.T) {
	agree(t, "marks", func(r *rand.Rand, n int) (all []any) {
		for range 1 + 20_000/n/8 {
			m := Marker{Slots: make([]uint64, r.Intn(n)+MarkSlack), First: 77<<32 | 78}
			found := m.SoR(rowsWithFaults(r, n, sorFields, ""))
			all = append(all, found, slices.Clone(m.Slots[:found.Slots]))
			found = m.CSV(rowsWithFaults(r, n, csvFields, ","), ',')
			all = append(all, found, m.Slots[:found.Slots])
		}
		return all
	})
}

func TestMarksEndBeforeTheFirstIrregularLine(t *testing.T) {
	m := Marker{Slots: make([]uint64, 100+MarkSlack)}
	check := func(regular, odd string, marks []int, mark func(text []byte) Marked) {
		t.Helper()
		text := slices.Grow([]byte(regular+odd+regular), 64)
		found := mark(text)
		var got []int
		for _, slot := range m.Slots[:found.Slots] {
			got = append(got, int(slot>>32))
		}
		isRight := found.IsNextOdd && found.Bytes == len(regular) && found.Lines == strings.Count(regular, "\n")
		if !isRight || !slices.Equal(got, marks) {
			t.Errorf("%q: %+v, at %v", odd, found, got)
		}
	}
	for _, odd := range []string{"x\n", " <1>\n", "<1> <2>\n", "<a b>\n", "<1\n", "<1>>\n", `<"a>` + "\n", `<a"b">` + "\n", `<"a"b>` + "\n"} {
		check("<1><\"> \">\r\n\n", odd, []int{2, 8, 10, 11}, m.SoR)
	}
	for _, odd := range []string{"a\"b\n", "\"a\"b\n", "a\rb\n", "1, \"a\"\n"} {
		check("1,\",\"\"\n\"\r\n\n", odd, []int{1, 9, 10}, func(text []byte) Marked { return m.CSV(text, ',') })
	}
}

func TestPrefixXor(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for range 1000 {
		x := r.Uint64() & r.Uint64()
		want, odd := uint64(0), uint64(0)
		for i := range 64 {
			odd ^= x >> i & 1
			want |= odd << i
		}
		if got := PrefixXor(x); got != want {
			t.Fatalf("PrefixXor(%x) = %x, want %x", x, got, want)
		}
	}
}
