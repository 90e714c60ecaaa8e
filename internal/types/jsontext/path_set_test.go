package jsontext

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func randomValue(r *rand.Rand, depth int) string {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	if depth == 0 || r.IntN(4) == 0 {
		return pick("0", "-1.5e+3", "12", "true", "false", "null", `""`, `"a"`, `"a long one ] \" \u00e9 é\\"`)
	}
	brackets, parts := pick("{}", "{}", "[]"), make([]string, r.IntN(4))
	for i := range parts {
		if brackets == "{}" {
			parts[i] = pick(`"a"`, `"b"`, ` "\u0061"`, `""`) + pick(":", " : ")
		}
		parts[i] += randomValue(r, depth-1) + pick("", "", "\n")
	}
	return brackets[:1] + strings.Join(parts, ",") + brackets[1:]
}

// checkText compares the functions that read a text once with those that they stand in for.
func checkText(t *testing.T, s string, seed uint64) {
	var compact bytes.Buffer
	valid := json.Compact(&compact, []byte(s)) == nil
	if Valid(s) != valid || valid && string(AppendCompact(nil, s)) != compact.String() {
		t.Fatalf("%q is valid: %v, and compact %q", s, valid, &compact)
	}
	r := rand.New(rand.NewPCG(seed, 1))
	steps := []Step{{Key: "a"}, {Key: "b"}, {}, {Array: true}, {Array: true, Index: 1}}
	var set PathSet
	paths := map[int]Path{}
	for range 1 << r.IntN(9) {
		p := make(Path, r.IntN(4))
		for i := range p {
			p[i] = steps[r.IntN(len(steps))]
		}
		paths[set.Add(p)] = p
	}
	found := slices.Repeat([]Found{{Part: "stale"}}, set.Len())
	set.Search(found, s)
	for i, got := range found {
		if part, _, broken := paths[i].Search(s); got != (Found{part, broken}) {
			t.Fatalf("%v of %q is %v, want %q, %v", paths[i], s, got, part, broken)
		}
	}
}

func TestWholeAndDamagedTexts(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		s := randomValue(r, 3)
		if at := r.IntN(2 * len(s)); at < len(s) {
			s = s[:at] + "{}[],:\"\\ 0e.-x\n"[r.IntN(15):][:r.IntN(2)] + s[at+r.IntN(2):]
		}
		checkText(t, s, r.Uint64())
	}
	for _, depth := range []int{0, maxNesting, maxNesting + 1} {
		checkText(t, strings.Repeat("[", depth)+strings.Repeat("]", depth), 1)
	}
}

func FuzzPathSet(f *testing.F) {
	f.Add(`{"a": {"b": [1e5, "\u00e9"]}, "b": null}`, uint64(3))
	f.Fuzz(checkText)
}
