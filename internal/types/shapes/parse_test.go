package shapes

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// looseValue returns JSON with various spellings. Values with the same plan mostly have one type.
func looseValue(r *rand.Rand, plan uint64, depth int) string {
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	blank := func() string { return pick("", "", "", "", " ") }
	kind := plan % 7
	if r.IntN(40) == 0 {
		kind = r.Uint64N(7)
	}
	var parts []string
	switch {
	case depth > 0 && r.IntN(8) == 0:
		return "null"
	case depth < 3 && (kind == 0 || kind == 1 || depth == 0 && plan%2 == 0):
		for range r.IntN(4) {
			parts = append(parts, looseValue(r, plan/7, depth+1))
		}
		return "[" + blank() + strings.Join(parts, ","+blank()) + "]"
	case depth < 3 && (kind == 2 || depth == 0):
		for i := range 3 {
			if r.IntN(6) > 0 {
				key := pick(`"`+"abc"[i:i+1]+`"`, `"`+"abc"[i:i+1]+`"`, `"`+"abc"[i:i+1]+`"`, `"a"`, `"\u0062"`)
				parts = append(parts, key+":"+blank()+looseValue(r, plan/7+uint64(i), depth+1))
			}
		}
		return "{" + strings.Join(parts, ","+blank()) + blank() + "}"
	case kind == 3:
		return pick("0", "-0", "17", "-300", "9007199254740993", "9223372036854775807")
	case kind == 4:
		return pick("1.5", "1.50", "2", "1e3", "-0.0", "0.1", "123456789012345678901234567890")
	case kind == 5:
		return pick("true", "false")
	}
	return pick(`""`, `"a"`, `"\u00e9"`, `"é\n"`, `"\/"`, `"2024-01-31"`, "\"\xff\"", `"\u0001"`)
}

func sameTexts(t *testing.T, what string, a *column.Array, want []string) {
	t.Helper()
	f := column.NewFormatter(a)
	for i, text := range want {
		if got := string(f.Append(nil, i)); got != text || a.N != len(want) {
			t.Fatalf("%s: row %d of %d is %s, want %s", what, i, a.N, got, text)
		}
	}
}

// Whatever happens to parsed lines, they keep their texts and the keys of these.
func FuzzChildrenKeepTheText(f *testing.F) {
	r := rand.New(rand.NewPCG(5, 6))
	for range 150 {
		lines, plan := make([]string, 1+r.IntN(40)), r.Uint64()
		for i := range lines {
			lines[i] = looseValue(r, plan, 0)
		}
		f.Add(strings.Join(lines, "\n"))
	}
	for _, usual := range []string{"1", "1.5", "true"} {
		for word := range strings.FieldsSeq(`0 01 12345678 123456789 0.0 0.00001 0.0001 1.50 1. 00.5 1e3 1.5e3
			1234567.1234567 99999999.99999999 false truer null`) {
			f.Add(`{"a":` + usual + `,"long enough":0}` + "\n" + ` {"a":` + word + `,"long enough":0} `)
		}
	}
	f.Add(strings.Repeat(`{"a":1,"b":2}`+"\n"+`{"a":1.5}`+"\n"+`{"a":1 }`+"\n", 2*trialRows) + `{"b":"x","a":1}`)
	defer func(old int) { MinStoredBytes = old }(MinStoredBytes)
	MinStoredBytes = 0
	f.Fuzz(func(t *testing.T, text string) {
		lines := strings.Split(text, "\n")
		var tree Tree
		b := column.NewBuilder(column.String, nil)
		for _, line := range lines {
			tree.Add(line)
			b.Append(column.StringValue(line))
		}
		texts, typ := b.Finish(), tree.Type()
		a := NewParser(typ).Parse(texts)
		if a == nil || !typ.IsNested() {
			return
		}
		sameTexts(t, "parsed", a, lines)
		types := sqltype.NewTree(typ)
		keyer := types.RowKeyer(a)
		for i, line := range lines {
			if got, want := keyer.Append(nil, i), types.AppendKey(nil, line); !slices.Equal(got, want) {
				t.Fatalf("%s as %s has the key %q, want %q", line, typ, got, want)
			}
		}
		if _, uniform := keyer.Spelling(nil); uniform {
			textOf := map[string]string{}
			for _, line := range lines {
				key := string(types.AppendKey(nil, line))
				if other, ok := textOf[key]; ok && other != line {
					t.Fatalf("%s and %s have one key and one spelling", line, other)
				}
				textOf[key] = line
			}
		}
		last := len(lines) - 1
		sameTexts(t, "picked", Pick(a, []int32{int32(last), -1, 0}), []string{lines[last], "null", lines[0]})
		if other := NewParser(sqltype.Unknown).Parse(texts.Slice(last, 1)); other != nil {
			sameTexts(t, "joined", Concat([]*column.Array{other, a.Slice(0, last)}), append(lines[last:], lines[:last]...))
		}
		sameTexts(t, "stored", storedAndRead(t, texts, typ), lines)
	})
}

// storedAndRead returns the texts of a column after their way through frames and leaves.
func storedAndRead(t *testing.T, texts *column.Array, typ sqltype.Type) *column.Array {
	kinds := sqltype.Kinds{typ.Kind}
	s := NewSplitter(LeavesOf(kinds), func(int64) error { return nil })
	stored, leaves := s.Store(texts.N, kinds, func(int) *column.Array { return texts })
	frame, err := stored[0].AppendBytes(nil)
	if err != nil {
		t.Fatal(err)
	}
	a, err := column.ReadArray(column.AppendPacked(nil, frame), nil)
	if err == nil {
		a, err = JoinLeaves(a, func(path string) (*column.Array, error) {
			i := slices.IndexFunc(s.Leaves(), func(l Leaf) bool { return l.Path == path && !l.Length })
			if leaves[i].Layout >= column.Code8 && leaves[i].Layout <= column.Code32 {
				leaves[i].Dict = s.Dicts()[i].Dict()
			}
			return leaves[i], nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return a
}
