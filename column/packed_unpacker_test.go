package column

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// someRows returns about every step-th of n rows, and at least one.
func someRows(r *rand.Rand, n, step int) (rows []int32) {
	for row := r.IntN(min(n, step)); row < n; row += 1 + r.IntN(2*step-1) {
		rows = append(rows, int32(row))
	}
	return rows
}

func checkRows(t *testing.T, name string, got, want *Array) {
	t.Helper()
	if !slices.Equal(valuesOf(got), valuesOf(want)) || got.Stats.Nulls != want.Stats.Nulls || got.Stats.Rows != want.Stats.Rows ||
		got.Stats.Loose != want.Stats.Loose || got.Stats.Time != want.Stats.Time {
		t.Fatalf("%s: %d rows are others, or have %+v instead of %+v", name, want.N, got.Stats, want.Stats)
	}
}

// oddText has empty and long strings, all bytes, and those with which the encoder pads.
func oddText(i int) Value {
	r := rand.New(rand.NewPCG(uint64(i), 3))
	var s string
	for range r.IntN(6) * (1 + 150*(i%997/996)) {
		s += []string{"\xff\xff\xff", "\x00\x00", "https://example.org/", "страница", string([]byte{byte(r.IntN(256))})}[r.IntN(5)]
	}
	return StringValue(s)
}

func TestUnpackerReadsTheRowsOfAllForms(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	values := map[string]func(int) Value{"odd": oddText, "empty": func(int) Value { return StringValue("") }}
	for name, value := range packedValues {
		values[name] = value
	}
	u := &Unpacker{Reuse: true}
	for name, value := range values {
		for i, n := range []int{3072, 4097} {
			frame := packable(t, n, i == 1, value)
			whole, _ := ReadArray(frame, nil)
			paged := appendPacked([]byte("before"), frame, new(Packer))[len("before"):]
			if again, err := AppendUnpacked(nil, paged); err != nil || versionOf(paged) != pagedVersion || !bytes.Equal(again, frame) {
				t.Fatalf("%s: not paged, or other bytes: %v", name, err)
			}
			if size := UnpackedSize(paged); size > whole.Size() || size < whole.Size()-8 {
				t.Errorf("%s: %d bytes instead of %d", name, size, whole.Size())
			}
			for _, form := range [][]byte{frame, AppendPacked(nil, frame), paged} {
				for _, rows := range [][]int32{nil, {0}, {7, 7, int32(n - 1)}, someRows(r, n, 1), someRows(r, n, 9), someRows(r, n, 1500)} {
					got, err := u.Array(form, rows)
					if err != nil || got.Reused != IsPacked(form) {
						t.Fatal(name, err)
					}
					want := whole
					if rows == nil {
						checkRows(t, name, got, want)
					} else {
						checkRows(t, name, got, want.Gather(rows))
					}
				}
			}
		}
	}
}

func TestOpenArrayIsReadInPartsInAnyOrder(t *testing.T) {
	r, u := rand.New(rand.NewPCG(1, 2)), &Unpacker{Reuse: true}
	values := maps.Clone(packedValues)
	values["odd"] = oddText
	for _, name := range slices.Sorted(maps.Keys(values)) {
		for i, n := range []int{3072, 4097} {
			frame := packable(t, n, i == 1, values[name])
			whole, _ := ReadArray(frame, nil)
			for _, form := range [][]byte{AppendPacked(nil, frame), appendPacked(nil, frame, new(Packer))} {
				p, err := u.Open(form, r.IntN(2) == 0)
				if err != nil {
					t.Fatal(name, err)
				}
				parts := []span{{n: 1024}, {lo: 1024, n: 1024}, {lo: 2048, n: n - 2048}, {n: 70}, {lo: 70}, spanOf(someRows(r, n, 50))}
				for range 4 {
					lo := 1 + r.IntN(n-1)
					parts = append(parts, span{lo: lo, n: r.IntN(n - lo + 1)})
				}
				for _, s := range parts {
					got, err := u.Read(s.lo, s.n, s.rows)
					if err != nil {
						t.Fatal(name, err)
					}
					checkRows(t, name, got, whole.Gather(s.list()))
				}
				if _, err := u.Read(n-1, 2, nil); !errors.Is(err, ErrCorrupt) {
					t.Errorf("%s: rows after the last: %v", name, err)
				}
				p.Close()
			}
		}
	}
}

// The steps cross the limits between the sums of 32 and of 64 bits.
func TestDeltasAndRunsOfAllSizesAreRestored(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for round := range 64 * 6 {
		numbers, x, step := make([]int64, 2100), int64(r.Uint64()), int64(1<<(round/6)-1)
		least, run := []int64{0, step, -step}[round%3], 1+round/3%2*5
		for i := range numbers {
			if r.IntN(run) == 0 {
				x += least + int64(r.Uint64())&step
			}
			numbers[i] = x
		}
		b := &blockRows{Reader: codec.Reader{B: appendIntegers(nil, numbers, nil)}}
		for want := range slices.Chunk(numbers, packedBlock) {
			b.n = len(want)
			if !slices.Equal(b.numbers(&b.block), want) {
				t.Fatalf("steps of %d plus up to %d in runs of %d give other numbers: %v", least, step, run, b.Err)
			}
		}
	}
}

func TestNarrowKeepsEqualStringsAndFewOthers(t *testing.T) {
	const n, lo = 5000, 1024
	r, u := rand.New(rand.NewPCG(1, 2)), &Unpacker{Reuse: true}
	id := func(i int) Value { return StringValue(fmt.Sprintf("trace-%032x", uint64(i)*0x9e3779b97f4a7c15)) }
	for k, value := range []func(int) Value{id, oddText} {
		frame := packable(t, n, k == 1, value)
		whole, _ := ReadArray(frame, nil)
		if _, err := u.Open(appendPacked(nil, frame, new(Packer)), false); err != nil {
			t.Fatal(err)
		}
		for range 30 {
			wanted := []string{whole.Value(r.IntN(n)).Str, whole.Value(n - 1).Str, ""}[:1+r.IntN(3)]
			candidates, kept := slices.Repeat([]uint64{1<<64 - 1}, (n-lo+63)/64), 0
			if err := u.Narrow(candidates, lo, wanted); err != nil {
				t.Fatal(err)
			}
			for i := range n - lo {
				v := whole.Value(lo + i)
				if candidates[i/64]>>(i%64)&1 != 0 {
					kept++
				} else if v.Valid && slices.Contains(wanted, v.Str) {
					t.Fatalf("row %d with %q is no candidate", lo+i, v.Str)
				}
			}
			if k == 0 && kept > n/10 {
				t.Errorf("%d candidates for %q", kept, wanted)
			}
		}
	}
}

func pagedDict(t testing.TB, n int) (*Dict, []byte) {
	strs := make([]string, n)
	for i := range strs {
		strs[i] = fmt.Sprint(i, strings.Repeat("/page", i%4))
	}
	d := NewDict(strs)
	frame, err := d.AppendBytes(nil)
	if err != nil {
		t.Fatal(err)
	}
	return d, appendPacked(nil, frame, new(Packer))
}

func TestPagedDictionary(t *testing.T) {
	want, _ := pagedDict(t, 100_001)
	frame, _ := want.AppendPaged(nil)
	d, err := (&Unpacker{Threads: func() int { return 3 }}).Dict(frame)
	if err != nil || !slices.Equal(d.Strings(), want.Strings()) || !slices.Equal(d.Rank(), want.Rank()) {
		t.Fatal("the dictionary is another:", err)
	}
	p, err := OpenPacked(frame)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(io.NewSectionReader(p, 0, p.TextOffset(p.Len())))
	d, err2 := p.Dict(text)
	if err := errors.Join(err, err2); err != nil || !slices.Equal(d.Strings(), want.Strings()) {
		t.Errorf("a copy of the text has other strings: %v", err)
	}
	r, u := rand.New(rand.NewPCG(1, 2)), &Unpacker{}
	for _, most := range []int{1, 200, 60_000, want.Len()} {
		codes, valid := make([]uint32, 800), bytes.Repeat([]byte{0xfe}, 100)
		for i := range codes {
			codes[i] = uint32(r.IntN(most) * min(i%8, 1))
		}
		a := NarrowCodes(codes, valid, NewDict(want.Strings()[:most]))
		reused := *a
		reused.Valid, reused.Reused = slices.Clone(valid), true
		got, err := u.LookUp(&reused, frame)
		clear(reused.Valid) // as the next read may
		if err != nil || got.Dict.Len() > min(most, len(codes)) {
			t.Fatal(most, err)
		}
		checkRows(t, "codes", got, a)
	}
	if _, err := u.LookUp(&Array{C32: []uint32{100_001}}, frame); !errors.Is(err, ErrCorrupt) {
		t.Errorf("a code beyond the dictionary: %v", err)
	}
}

// A read of some rows fails or is right, wherever the damage is. Most damage is not in its way.
func TestRowsOfADamagedFrame(t *testing.T) {
	for name, value := range map[string]func(int) Value{
		"strings": oddText,
		"floats":  func(i int) Value { return FloatValue([]float64{float64(i*i%99991) / 10, 1.0 / 3}[i%211/210]) },
	} {
		frame, rows := appendPacked(nil, packable(t, 30_000, true, value), new(Packer)), []int32{13_924, 13_925, 13_930}
		want, _ := new(Unpacker).Array(frame, rows)
		tried, read := 0, 0
		for at := 0; at < len(frame); at, tried = at+1+min(at, len(frame)-at, 900)/4, tried+1 {
			frame[at] ^= 1 << (tried % 8)
			if got, err := new(Unpacker).Array(frame, rows); err == nil {
				checkRows(t, name, got, want)
				read++
			} else if !errors.Is(err, ErrCorrupt) {
				t.Fatal(name, at, err)
			}
			if _, err := ReadArray(frame, nil); !errors.Is(err, ErrCorrupt) {
				t.Fatal(name, at, err)
			}
			frame[at] ^= 1 << (tried % 8)
		}
		if read < tried/3 {
			t.Errorf("%s: only %d of %d reads succeeded", name, read, tried)
		}
	}
}

// pagedPayloads returns those of some paged frames, without the checksums of their pages.
func pagedPayloads(t testing.TB) (payloads [][]byte) {
	_, dict := pagedDict(t, 1100)
	frames := [][]byte{dict}
	for _, name := range slices.Sorted(maps.Keys(packedValues)) {
		frames = append(frames, appendPacked(nil, packable(t, 2100, name != "runs", packedValues[name]), new(Packer)))
	}
	for _, frame := range frames {
		_, _, pages := splitPaged(frame[FrameHeader:], true)
		payloads = append(payloads, pages.data)
	}
	return payloads
}

// readPaged reads any payload with right checksums, as an array and as a dictionary.
func readPaged(t *testing.T, payload []byte, row uint16) {
	frame := appendPageSums(append(make([]byte, FrameHeader), payload...), FrameHeader)
	use := func(a *Array, err error) {
		if err != nil && !errors.Is(err, ErrCorrupt) {
			t.Fatalf("untyped error: %v", err)
		} else if err == nil && a.N < 1e4 && (a.Dict != nil || a.SetDict(NewDict([]string{"a"})) == nil) {
			valuesOf(a)
		}
	}
	endFrameOf(frame, KindArray, pagedVersion)
	UnpackedSize(frame)
	use(new(Unpacker).Array(frame, nil))
	use(new(Unpacker).Array(frame, []int32{int32(row / 2), int32(row)}))
	u := &Unpacker{Reuse: true}
	if _, err := u.Open(frame, true); err == nil {
		use(u.Read(int(row/2), int(row), nil))
		use(u.Read(packedBlock, packedBlock, nil))
		_ = u.Narrow(slices.Repeat([]uint64{1<<64 - 1}, 40), 0, []string{"", "7/page"})
	}
	endFrameOf(frame, KindDict, pagedVersion)
	use(new(Unpacker).LookUp(&Array{C16: []uint16{row, 0}}, frame))
	if p, err := OpenPacked(frame); err == nil {
		_, _ = p.ReadAt(make([]byte, 5000), int64(row))
	}
	if d, err := ReadDict(frame); err == nil {
		d.Find("")
	}
}

func FuzzPaged(f *testing.F) {
	for _, payload := range pagedPayloads(f) {
		f.Add(payload, uint16(1000))
	}
	f.Fuzz(readPaged)
}

// This is a small version of FuzzPaged. Most changes go to the heads and to the index.
func TestCraftedPagesAreReadOrRefused(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, payload := range pagedPayloads(t) {
		for range testsize.Of(15, 150, 150) {
			b := slices.Clone(payload)
			for range 1 + r.IntN(3) {
				at := []int{r.IntN(len(b)), r.IntN(min(len(b), 500)), len(b) - 1 - r.IntN(20)}[r.IntN(3)]
				b[at] = byte(r.IntN(256) >> r.IntN(8))
			}
			readPaged(t, b, uint16(r.IntN(2200)))
		}
	}
}

func TestFewAndManyCodesAreRenumberedAlike(t *testing.T) {
	for _, last := range []uint32{100, 1 << 20} {
		codes := []uint32{last, 7, 0, 7, 64}
		rows := renumber(codes, int(last))
		if !slices.Equal(rows, []int32{0, 7, 64, int32(last)}) || !slices.Equal(codes, []uint32{3, 1, 0, 1, 2}) {
			t.Errorf("rows %v and codes %v", rows, codes)
		}
	}
}

func TestCandidatesHaveAllRowsWithAString(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	strs, codes := make([]string, 70_001), make([]uint32, 9000)
	for i := range strs {
		strs[i] = fmt.Sprintf("%016x", r.Uint64())
	}
	strs[0] = ""
	d := NewDict(strs)
	frame, err := d.AppendBytes(nil)
	if err != nil {
		t.Fatal(err)
	}
	frame = AppendPaged(nil, frame)
	for _, top := range []int{200, 3000, len(strs)} {
		for i := range codes {
			codes[i] = uint32(top - 1 - r.IntN(min(top, 2500)))
		}
		codes[7], codes[8] = 0, uint32(top-1)
		values := []string{"", strs[top-1], strs[codes[100]], "absent"}
		rows, ok, err := new(Unpacker).Candidates(NarrowCodes(codes, nil, d), frame, values)
		if !ok || len(rows) > len(codes)/20 {
			t.Fatalf("%d codes give %d rows: %v", top, len(rows), err)
		}
		for row, c := range codes {
			if slices.Contains(values, strs[c]) && !slices.Contains(rows, int32(row)) {
				t.Errorf("%d codes: row %d is missing", top, row)
			}
		}
	}
}
