package fragment

import (
	"slices"
	"testing"

	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
)

var corpus = []string{
	"SELECT a, f * 2, UPPER(s) FROM t WHERE a IN (1, 5, 9) AND NOT flag OR s IS NULL",
	"SELECT s, SUM(a), COUNT(DISTINCT f), GROUP_CONCAT(s ORDER BY a DESC SEPARATOR ';') FROM t WHERE f > 0.5 GROUP BY s",
	"SELECT CASE WHEN flag THEN 'x' ELSE CONCAT(s, 'y') END FROM t ORDER BY a DESC, s LIMIT 5 OFFSET 2",
	"SELECT a FROM t UNION ALL SELECT a + 1 FROM u LIMIT 3",
	"SELECT t.s, COUNT(*) FROM t LEFT JOIN u ON t.a = u.a AND t.f < u.f WHERE t.flag IN (SELECT flag FROM u) GROUP BY t.s",
	"SELECT QUANTILE(f, 0.25), CORR(a, f), APPROX_COUNT_DISTINCT(s) FROM t",
}

// FuzzDecode checks that each decoded plan is valid, and that it stays the same when it is encoded
// and decoded again.
func FuzzDecode(f *testing.F) {
	for _, q := range corpus {
		n := optimised(f, q)
		cut, err := Split(n, everywhere)
		if err != nil {
			f.Fatal(err)
		}
		var add func(n plan.Node)
		add = func(n plan.Node) {
			if b, err := Encode(n); err == nil {
				f.Add(b)
			}
			if p, ok := n.(*plan.Partial); ok && p.Domains == nil {
				domain := []plan.KeyDomain{{Min: -3, Values: 9}}
				add(withDomains(p, slices.Repeat(domain, len(group.KeysOf(p.Aggregate)))))
			}
			for _, in := range n.Inputs() {
				add(in)
			}
		}
		add(n)
		add(cut)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		n, err := Decode(b, resolve)
		if err != nil {
			return
		}
		plan.Format(n)
		again, err := Encode(n)
		if err != nil {
			t.Fatalf("%v\n%s", err, plan.Format(n))
		}
		back, err := Decode(again, resolve)
		if err != nil {
			t.Fatalf("%v\n%s", err, plan.Format(n))
		}
		if third, _ := Encode(back); string(third) != string(again) {
			t.Fatalf("%s\ncame back as\n%s", plan.Format(n), plan.Format(back))
		}
	})
}

// FuzzDecodeStage is FuzzDecode for stages. Its seeds are those of plans that are chosen at random.
func FuzzDecodeStage(f *testing.F) {
	c := &threeNodes{t: f}
	for _, q := range append(corpus, "SELECT RANK() OVER (PARTITION BY t.a ORDER BY u.f) FROM t FULL JOIN u ON t.s = u.s") {
		for seed := range uint64(8) {
			o := everywhere
			o.Cluster, o.Force = c, seed
			if _, err := Split(optimised(f, q), o); err != nil {
				f.Fatal(q, err)
			}
		}
	}
	if err := c.Run(colocatedStage()); err != nil {
		f.Fatal(err)
	}
	slices.SortFunc(c.encoded, slices.Compare)
	for _, b := range slices.CompactFunc(c.encoded, slices.Equal) {
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := DecodeStage(b, nil, 3, resolve)
		if err != nil {
			return
		}
		if err := (&threeNodes{t: t}).Run(s); err != nil {
			t.Fatalf("%v\n%s", err, plan.Format(s.Plan))
		}
	})
}
