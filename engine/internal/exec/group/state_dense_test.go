package group

import (
	"math/rand"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
)

// domainsOf returns the domains for n, whose keys are columns. narrow omits NULL and some INTs.
func domainsOf(n *plan.Aggregate, tab *fakeTable, narrow bool) (domains []plan.KeyDomain) {
	for _, k := range KeysOf(n) {
		b := plan.BoundsOf(n.Input, k)
		d := plan.KeyDomain{Min: b.Min.Int, Values: int(b.Max.Int-b.Min.Int) + 1, Nullable: !b.NonNull}
		if narrow {
			d.Min, d.Values, d.Nullable = d.Min+1, d.Values/2+1, false
		}
		d.Dict = tab.chunks[0][k.(*plan.Column).Index].Dict
		domains = append(domains, d)
	}
	return domains
}

func distinctOf(f *aggregate.Func, args ...plan.Expr) plan.Agg {
	return plan.Agg{Func: f, Distinct: true, Args: args, T: column.Int}
}

func wordAggs(tab *fakeTable) []plan.Agg {
	return slices.Concat(
		one(aggregate.Count, column.Int), one(aggregate.Sum, column.Int, tab.col("small")),
		one(aggregate.Avg, column.Float, tab.col("whole")), one(aggregate.Sum, column.Float, tab.col("f")),
		one(aggregate.Min, column.Int, tab.col("wholefew")), one(aggregate.Max, column.Float, tab.col("g")),
	)
}

func hasArrays(b *vector.Batch) bool { return b.Col(0).Int[0] < 0 }

func TestArraysGiveWhatTheWholeGives(t *testing.T) {
	r := rand.New(rand.NewSource(11))
	tab, data := newTable(r, 400, 25)
	count := func(name string) plan.Agg { return distinctOf(aggregate.Count, tab.col(name)) }
	var all []*plan.Aggregate
	for _, keys := range [][]string{{"small"}, {"medium"}, {"codes"}, {"overflow"}, {"flag", "overflow", "tinynull"}} {
		all = append(all, aggregateOf(tab, keys, nil), aggregateOf(tab, keys, wordAggs(tab)))
	}
	for _, keys := range [][]string{{}, {"tinynull"}, {"overflow"}} {
		for _, aggs := range [][]plan.Agg{
			{count("small")},
			{count("overflow"), count("codes"), count("flag")},
			{count("small"), distinctOf(aggregate.Sum, tab.col("small"))},
			append(wordAggs(tab), count("tinynull")),
			append(one(aggregate.Min, column.String, tab.col("plain")), count("code")),
		} {
			all = append(all, aggregateOf(tab, keys, aggs))
		}
	}
	for _, n := range append(all, aggregateOf(tab, nil, []plan.Agg{count("medium")})) {
		jobs, _ := feeds[0].jobs(tab, data)
		state, err := runPart(t, n, tab, jobs, parted{feed: feeds[0], domains: domainsOf(n, tab, false)})
		if err != nil || !slices.ContainsFunc(state, hasArrays) {
			t.Fatalf("%s sends no arrays: %v", n, err)
		}
		for try := range 3 {
			p := partings[r.Intn(len(partings))]
			p.feed, p.domains = feeds[r.Intn(len(feeds))], domainsOf(n, tab, try == 0)
			checkParted(t, n, tab, data, p)
		}
	}
}

// withoutDicts returns the domains of a node that has no memory for dictionaries.
func withoutDicts(domains []plan.KeyDomain) []plan.KeyDomain {
	domains = slices.Clone(domains)
	for i := range domains {
		domains[i].Dict = nil
	}
	return domains
}

func TestPackedWordsTakeOnlyTheBitsThatDiffer(t *testing.T) {
	r := rand.New(rand.NewSource(12))
	for size := range 65 {
		for _, n := range []int{1, 63, 1 + r.Intn(pageSlots), pageSlots} {
			words, off, got := make([]uint64, n), make([]uint32, n), make([]int64, n)
			for i := range words {
				words[i], off[i] = signBit-3+r.Uint64()>>(64-size), uint32(i)
			}
			b := new(reader).appendPacked(nil, words, off)
			in := codec.Reader{B: slices.Grow(b, kernel.Padding)}
			readPacked(&in, got)
			if in.End() != nil || !slices.Equal(got, intBits(words)) {
				t.Fatalf("%d words of %d bits have changed: %v", n, size, in.Err)
			}
			if size <= kernel.MaxPackedBits && len(b) > n*size/8+12 {
				t.Errorf("%d words of %d bits take %d bytes", n, size, len(b))
			}
		}
	}
}

// FuzzPushArrays adds garbled arrays. The aggregation must return results or an error.
func FuzzPushArrays(f *testing.F) {
	tab, data := newTable(rand.New(rand.NewSource(5)), 60, 30)
	n := aggregateOf(tab, []string{"code"}, append(wordAggs(tab), distinctOf(aggregate.Count, tab.col("codes"))))
	domains := domainsOf(n, tab, false)
	jobs, _ := feeds[0].jobs(tab, data)
	state, err := runPart(f, n, tab, jobs, parted{feed: feeds[0], domains: domains})
	if err != nil {
		f.Fatal(err)
	}
	last := state[0].Width() - 1
	for _, b := range state {
		phase, s := b.Col(0).Int[0], b.Col(last).Str[0]
		f.Add(phase, s)
		f.Add(phase-1, s)
		for _, at := range []int{0, 1, 2, 200, 258, 267} {
			f.Add(phase, s[:at])
			f.Add(phase, s[:at]+"\x3f"+s[at+1:])
		}
	}
	f.Fuzz(func(t *testing.T, phase int64, arrays string) {
		a, err := New(n, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer a.Release()
		a.UseArrays(domains)
		b := garbled(garbled(state[0], 0, 0, phase, "", false), last, 0, 0, arrays, false)
		if err := a.Worker(0).PushState(b); err != nil {
			return
		}
		if _, err := readAll(a, 1); err != nil {
			t.Log(err)
		}
	})
}

// spreadTable returns a table whose keys k lie in several ranges. Some have 256 rows, so that the
// byte of their tally is 0.
func spreadTable(ranges int) (*fakeTable, [][]column.Value) {
	tab := &fakeTable{fields: []column.Field{{Name: "k", Type: column.Int}}}
	b := column.NewBuilder(column.Int, nil)
	var data [][]column.Value
	for k := 0; k < ranges*denseRange; k++ {
		rows := min(k%3, 1)
		if k%3000 == 0 {
			rows = 256
		}
		for range rows {
			v := column.Value{Type: column.Int, Valid: true, Int: int64(k)}
			b.Append(v)
			data = append(data, []column.Value{v})
		}
	}
	tab.chunks = [][]*column.Array{{b.Finish()}}
	return tab, data
}

func TestArraysOfSeveralRanges(t *testing.T) {
	tab, data := spreadTable(3)
	k := tab.col("k")
	for _, n := range []*plan.Aggregate{
		aggregateOf(tab, []string{"k"}, nil),
		aggregateOf(tab, []string{"k"}, one(aggregate.Count, column.Int)),
		aggregateOf(tab, []string{"k"}, one(aggregate.Sum, column.Int, k)),
		aggregateOf(tab, nil, []plan.Agg{distinctOf(aggregate.Count, k)}),
	} {
		for i, p := range partings[:3] {
			p.feed, p.domains = feed{workers: 1 + i, window: vector.Size, keep: 1, shared: i == 2}, domainsOf(n, tab, false)
			checkParted(t, n, tab, data, p)
		}
	}
}

func TestMergingOneRangeTakesNoMemoryForTheOthers(t *testing.T) {
	tab, data := spreadTable(8)
	n := aggregateOf(tab, []string{"k"}, one(aggregate.Sum, column.Int, tab.col("k")))
	p := parted{feed: feed{workers: 1, window: vector.Size, keep: 1}, domains: domainsOf(n, tab, false)}
	jobs, _ := p.jobs(tab, data)
	state, err := runPart(t, n, tab, jobs, p)
	if err != nil {
		t.Fatal(err)
	}
	a, err := New(n, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Release()
	a.UseArrays(p.domains)
	if err := a.Worker(0).PushState(state[5]); err != nil {
		t.Fatal(err)
	}
	if used, oneRange := a.used.Load(), int64(8*denseRange*a.words); used < oneRange || used > 2*oneRange {
		t.Errorf("the merge takes %d bytes, and one range has %d", used, oneRange)
	}
}
