package cluster

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
)

// drawEntry draws entries of a few tables by a few nodes, so that all kinds of collisions happen.
// Even facts may differ between versions: all nodes must agree anyway.
func drawEntry(t *rapid.T) Entry {
	stamp := func(label string) Stamp {
		return Stamp{Count: rapid.Uint64Range(0, 3).Draw(t, label), Node: rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, label+" node")}
	}
	e := Entry{ID: rapid.SampledFrom([]string{"1", "2", "3"}).Draw(t, "id")}
	if rapid.IntRange(0, 5).Draw(t, "dropped") == 0 {
		e.Dropped = true
		return e
	}
	e.Name = rapid.SampledFrom([]string{"x", "y", "x@a", "x@1"}).Draw(t, "name")
	e.Named, e.Made = stamp("named"), stamp("made")
	e.Home = rapid.SampledFrom([]string{"a", "b"}).Draw(t, "home")
	e.Maker = rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, "maker")
	e.Replicas = rapid.IntRange(0, 2).Draw(t, "replicas")
	return e
}

func TestMergeIsIdempotentCommutativeAndAssociative(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b, c := drawEntry(t), drawEntry(t), drawEntry(t)
		b.ID, c.ID = a.ID, a.ID
		for _, e := range []*Entry{&a, &b, &c} {
			if !e.Dropped { // facts may differ even here
				e.Of, e.From = rapid.SampledFrom([]string{"", "4"}).Draw(t, "of"), rapid.Uint64Range(0, 2).Draw(t, "from")
				e.Replaces, e.View = rapid.SampledFrom([]string{"", "5"}).Draw(t, "replaces"), rapid.SampledFrom([]string{"", "SELECT 1"}).Draw(t, "view")
			}
		}
		ab, ba := Merge(a, b), Merge(b, a)
		switch {
		case Merge(a, a) != a:
			t.Fatal("not idempotent")
		case ab != ba:
			t.Fatalf("not commutative: %+v and %+v", ab, ba)
		case Merge(ab, c) != Merge(a, Merge(b, c)):
			t.Fatal("not associative")
		case Merge(ab, a) != ab || Merge(ab, b) != ab:
			t.Fatal("something is forgotten")
		case (a.Dropped || b.Dropped) != ab.Dropped:
			t.Fatal("a drop is not final, or not ordered")
		}
	})
}

// catalogueOf returns the catalogue after the entries were added one by one.
func catalogueOf(entries []Entry) *catalogue {
	c := newCatalogue(&storage.State{})
	for _, e := range entries {
		c.put(e)
	}
	return &c
}

func TestCataloguesAreTheSameInWhateverOrderEntriesCome(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		entries := rapid.SliceOfN(rapid.Custom(drawEntry), 0, 8).Draw(t, "entries")
		all := rapid.Permutation(append(entries, entries...)).Draw(t, "all")
		one, other, atOnce := catalogueOf(entries), catalogueOf(all), catalogueOf(nil)
		atOnce.put(entries...)
		for _, c := range []*catalogue{other, atOnce} {
			if !slices.Equal(one.list(), c.list()) || one.resolved() != c.resolved() || one.clock != c.clock {
				t.Fatalf("%+v and %+v", one, c)
			}
		}
	})
}

// resolved describes what resolve has found.
func (c *catalogue) resolved() string {
	return fmt.Sprint(maps.Collect(c.ids.All()), maps.Collect(c.segments.All()), maps.Collect(c.watermarks.All()),
		maps.Collect(c.commits.All()), c.renamed, c.contested, c.superseded, c.obsolete, c.recovering, c.unconfirmed)
}

// drawAnyEntry is drawEntry with replacements, segments and provisional changes.
func drawAnyEntry(t *rapid.T, c *catalogue) Entry {
	e, other := drawEntry(t), drawEntry(t)
	switch rapid.IntRange(0, 6).Draw(t, "kind") {
	case 0:
		e.Replaces = other.ID
	case 1:
		e.View = (&storage.Supersession{}).Mark().String()
	case 2, 3:
		e.ID, e.Of, e.Name, e.From = e.ID+other.ID, e.ID, "", min(other.Made.Count, e.Made.Count)
		e.View = storage.CommitMark(other.Named.Count).String()
	case 4:
		old := c.effective(e.ID)
		return storage.Provisional{Next: e, Name: old.Name, Named: old.Named}.Entry("p"+other.ID, other.Made)
	}
	return e
}

func TestResolvingOnlyChangesIsLikeResolvingAll(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := catalogueOf(nil)
		for range 40 {
			before := Snapshot{nameIndex: c.nameIndex}
			e := drawAnyEntry(t, c)
			if rapid.IntRange(0, 3).Draw(t, "stays") == 0 {
				c.remove(e.ID)
			} else {
				c.set(e)
			}
			anew := catalogueOf(nil)
			anew.put(c.list()...)
			if c.resolved() != anew.resolved() || !maps.Equal(c.obsolete, c.entries.Over()) {
				t.Fatalf("got  %s\nwant %s", c.resolved(), anew.resolved())
			}
			now := Snapshot{nameIndex: c.nameIndex}
			for _, name := range append(before.Tables(), now.Tables()...) {
				if before.ids.Get(name) != now.ids.Get(name) && !slices.Contains(now.Changed(before), name) {
					t.Fatalf("%s is not among the changes %q", name, now.Changed(before))
				}
			}
		}
	})
}

func TestEveryLiveTableHasANameOfItsOwn(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := catalogueOf(rapid.SliceOfN(rapid.Custom(drawEntry), 0, 8).Draw(t, "entries"))
		plain := map[string]Entry{}
		live := 0
		for _, e := range c.list() {
			id := e.ID
			name := c.name(id)
			if e.Dropped {
				if name != "" {
					t.Fatalf("%+v is called %q", e, name)
				}
				continue
			}
			live++
			if c.ids.Get(name) != id {
				t.Fatalf("%q finds %q, not %+v", name, c.ids.Get(name), e)
			}
			if name == e.Name {
				plain[name] = e
			}
		}
		if len(c.names()) != live {
			t.Fatalf("%d tables have the names %q", live, c.names())
		}
		for _, e := range c.list() {
			if first, ok := plain[e.Name]; !e.Dropped && (!ok || e.Made.Compare(first.Made) < 0) {
				t.Fatalf("%+v was made first, and %+v has the name", e, first)
			}
		}
	})
}

func TestNamesThatClash(t *testing.T) {
	at := func(id, name string, count uint64, node string) Entry {
		return Entry{ID: id, Name: name, Made: Stamp{Count: count, Node: node}, Maker: "on-" + node, Home: node}
	}
	c := catalogueOf([]Entry{
		at("i1", "t", 2, "a"), at("i2", "t", 1, "b"), at("i3", "t", 2, "b"), at("i4", "t", 3, "a"),
		at("i5", "u", 9, "a"), {ID: "i6", Dropped: true}, at("i7", "t@i4", 9, "b"), {ID: "i8", Name: "u", Home: "h", Made: Stamp{Count: 10, Node: "c"}},
	})
	want := map[string]string{
		"i2": "t", "i1": "t@on-a", "i3": "t@on-b", "i7": "t@i4", "i4": "t@i4@i4", "i5": "u", "i8": "u@h",
	}
	for id, want := range want {
		if got := c.name(id); got != want {
			t.Errorf("%s is called %q, want %q", id, got, want)
		}
	}
	if got := c.names(); !slices.Equal(got, []string{"t", "t@i4", "t@i4@i4", "t@on-a", "t@on-b", "u", "u@h"}) {
		t.Error(got)
	}
}

// The entry of a view is text, which keeps only valid characters.
func TestQueryOfAViewIsUTF8(t *testing.T) {
	n, err := openDisk(vfstest.NewDisk())
	must(t, err)
	defer n.Close()
	if err := n.CreateView(t.Context(), "v", "SELECT '\xfe' a", []column.Field{{Name: "a", Type: column.String}}, false); err == nil {
		t.Error("a query that would change is stored")
	}
}

// names returns the names of live tables, sorted.
func (n nameIndex) names() []string { return Snapshot{nameIndex: n}.Tables() }

// pieces returns the ids of a table that is not in the log, and of its segments.
func (n nameIndex) pieces(name string) []string {
	_, ids := n.version(name)
	return ids
}
