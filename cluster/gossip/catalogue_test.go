package gossip

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/eau2db/eau2/cluster"
)

// drawEntry draws entries of a few tables by a few nodes, so that all kinds of collisions happen.
// Even facts may differ between versions: all nodes must agree anyway.
func drawEntry(t *rapid.T) cluster.Entry {
	stamp := func(label string) cluster.Stamp {
		return cluster.Stamp{Count: rapid.Uint64Range(0, 3).Draw(t, label), Node: rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, label+" node")}
	}
	if rapid.IntRange(0, 2).Draw(t, "addition") == 0 {
		return drawAddition(t)
	}
	e := cluster.Entry{ID: rapid.SampledFrom([]string{"1", "2", "3"}).Draw(t, "id")}
	if rapid.IntRange(0, 5).Draw(t, "dropped") == 0 {
		e.Dropped = true
		return e
	}
	e.Name = rapid.SampledFrom([]string{"x", "y", "x@a", "x@1"}).Draw(t, "name")
	e.Named, e.Made = stamp("named"), stamp("made")
	e.Home = rapid.SampledFrom([]string{"a", "b"}).Draw(t, "home")
	e.Maker = rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, "maker")
	e.Replicas = rapid.IntRange(0, 2).Draw(t, "replicas")
	e.View = rapid.SampledFrom([]string{"", "SELECT 1"}).Draw(t, "view")
	return e
}

// drawAddition draws an addition to one of the tables, which may have the rows of others.
func drawAddition(t *rapid.T) cluster.Entry {
	of, node := rapid.SampledFrom([]string{"1", "2"}).Draw(t, "of"), rapid.SampledFrom([]string{"a", "b"}).Draw(t, "node")
	span := rapid.SampledFrom([][2]uint64{{0, 1}, {0, 2}, {0, 3}, {0, 4}, {1, 2}, {3, 4}, {1, 4}}).Draw(t, "span")
	made := cluster.Stamp{Count: span[1], Node: node}
	return cluster.Entry{ID: fmt.Sprint(of, node, span), Of: of, From: span[0], Named: made, Made: made, Home: node}
}

func drawEntries(t *rapid.T, label string) []cluster.Entry {
	return rapid.SliceOfN(rapid.Custom(drawEntry), 0, 8).Draw(t, label)
}

// set applies parts one after the other, and checks what apply stores.
func set(t *rapid.T, parts ...[]cluster.Entry) *catalogue {
	c, err := newCatalogue(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, part := range parts {
		before := map[string]cluster.Entry{}
		for e := range c.entries.All() {
			before[e.ID] = e
		}
		var stored []cluster.Entry
		err := c.apply(part, func(changed []cluster.Entry) error { stored = changed; return nil })
		if err != nil {
			t.Fatal(err)
		}
		for e := range c.entries.All() {
			old, had := before[e.ID]
			if changed := !had || old != e; changed != slices.Contains(stored, e) {
				t.Fatalf("of %+v, which was %+v, apply stores %v", e, old, stored)
			}
		}
	}
	return c
}

func TestSetsAreTheSameInWhateverOrderEntriesCome(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := drawEntries(t, "a"), drawEntries(t, "b")
		all := rapid.Permutation(slices.Concat(a, b, a)).Draw(t, "all")
		one, other := set(t, a, b, a), set(t, all)
		if one.sum() != other.sum() {
			t.Fatal("digests of one set differ")
		}
		if !slices.Equal(slices.SortedFunc(one.entries.All(), compareIDs), slices.SortedFunc(other.entries.All(), compareIDs)) {
			t.Fatalf("%+v and %+v", one.entries, other.entries)
		}
	})
}

func TestDigestsFindWhatDiffers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := set(t, drawEntries(t, "a")), set(t, drawEntries(t, "b"))
		for _, e := range a.differing(b.sum()) {
			if err := b.apply([]cluster.Entry{e}, nil); err != nil {
				t.Fatal(err)
			}
		}
		if err := a.apply(b.differing(a.sum()), nil); err != nil {
			t.Fatal(err)
		}
		if a.sum() != b.sum() {
			t.Fatal("they differ still")
		}
		if left := a.differing(b.sum()); len(left) > 0 {
			t.Fatalf("sets that are the same differ in %+v", left)
		}
	})
}

// filled returns a catalogue of n live tables.
func filled(b *testing.B, n int) *catalogue {
	var entries []cluster.Entry
	for i := range n {
		s := cluster.Stamp{Count: uint64(i), Node: "vhkq3bd6nfx2jza5yrt4cwmeso"}
		entries = append(entries, cluster.Entry{ID: fmt.Sprintf("%026d", i), Name: fmt.Sprint("table", i), Named: s, Made: s, Home: s.Node, Maker: "a"})
	}
	c, err := newCatalogue(entries)
	if err != nil {
		b.Fatal(err)
	}
	return c
}

// BenchmarkChange adds a table to a large catalogue.
func BenchmarkChange(b *testing.B) {
	for _, n := range []int{1_000, 100_000} {
		b.Run(fmt.Sprint("tables=", n), func(b *testing.B) {
			c := filled(b, n)
			i := 0
			for b.Loop() {
				i++
				if err := c.apply([]cluster.Entry{{ID: fmt.Sprint("new", i), Name: "t"}}, nil); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkCompare finds the one entry in which two catalogues differ.
func BenchmarkCompare(b *testing.B) {
	one, other := filled(b, 100_000), filled(b, 100_000)
	if err := one.apply([]cluster.Entry{{ID: "new", Name: "t"}}, nil); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		n := 0
		for _, part := range chunks(one.differing(other.sum())) {
			n += len((&message{kind: kindEntries, entries: part}).encode())
		}
		b.ReportMetric(float64(n), "bytes")
	}
}

func TestEntriesThatTheNodeNoLongerKeepsAreNotPassedOn(t *testing.T) {
	kept, tombstone := cluster.Entry{ID: "a", Name: "a"}, cluster.Entry{ID: "b", Dropped: true}
	c, err := newCatalogue([]cluster.Entry{kept, tombstone, {ID: "logged", Name: "c"}})
	if err != nil {
		t.Fatal(err)
	}
	c.keeps = func(id string) bool { return id == kept.ID }
	without, _ := newCatalogue([]cluster.Entry{kept, tombstone})
	if got := c.differing(digest{}); !slices.Equal(got, []cluster.Entry{kept, tombstone}) || c.sum() != without.sum() {
		t.Errorf("it passes on %v", got)
	}
}
