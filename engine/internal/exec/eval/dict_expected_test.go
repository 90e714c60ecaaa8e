package eval

import (
	"strconv"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestALargeDictionaryWaitsWhileFewRowsAreExpected(t *testing.T) {
	strs := make([]string, 2*smallDict)
	for i := range strs {
		strs[i] = strconv.Itoa(i)
	}
	dict := column.NewDict(strs)
	e, err := plan.NewCall("LENGTH", &plan.Column{T: column.String})
	if err != nil {
		t.Fatal(err)
	}
	p := Prepare(e)
	ev, in := p.New(), &vector.Vec{}
	for rows := 64; rows < 2*len(strs); rows += 64 {
		in.SetDict(dict, 256)
		for i := range in.Code {
			in.Code[i] = uint32((rows + 7*i) % len(strs))
		}
		b := vector.NewBatch(256, []*vector.Vec{in})
		b.Expected = 2 * int64(len(strs))
		b.Select(vector.Range(0, 64))
		v, err := ev.Eval(b)
		for i, code := range in.Code[:64] {
			if err != nil || v.Int[i] != int64(len(strs[code])) {
				t.Fatalf("code %d has a wrong value: %v", code, err)
			}
		}
		if n := p.dicts[e].list[0].stored; n > 0 != (rows >= len(strs)) {
			t.Fatalf("%d values are stored after %d rows", n, rows)
		}
	}
}

func TestRunsOfCodes(t *testing.T) {
	for bits := range 1 << 8 {
		table, set := make([]uint8, 8), []uint32{}
		for c := range table {
			if table[c] = uint8(bits >> c & 1); table[c] == 1 {
				set = append(set, uint32(c))
			}
		}
		run, n := runOf(table, 1), len(set)
		want := n > 0 && int(set[n-1]-set[0]) == n-1
		if run.count != n || run.consecutive() != want || want && (run.first != set[0] || run.last != set[n-1]) {
			t.Fatalf("%v gives %+v", table, run)
		}
	}
}
