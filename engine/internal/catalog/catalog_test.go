package catalog

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/immutable"
)

// views is a Store of views, whose texts are the names that they use. It counts its lookups.
type views struct {
	texts   immutable.Map[string]
	lookups *int
}

func (v views) Has(name string) bool { return v.Text(name) != "" }

func (v views) Text(name string) string {
	*v.lookups++
	return v.texts.Get(name)
}

func (views) Schema(string) *cluster.Schema                      { return nil }
func (views) OpenSchema(context.Context, string) *cluster.Schema { return nil }

func (v views) Changed(other Store) []string {
	before, _ := other.(views)
	return slices.Collect(v.texts.Diff(before.texts))
}

func eachWord(text SQL, rename func(string) string) string {
	for word := range strings.FieldsSeq(text.Text) {
		rename(word)
	}
	return text.Text
}

func TestAnIndexServesVersionsInAnyOrder(t *testing.T) {
	store, index := views{lookups: new(int)}, NewIndex(eachWord)
	var versions []Catalog
	for _, change := range [][2]string{{"t", "-"}, {"v", "t t"}, {"w", "T"}, {"T", "-"}, {"v", "w"}} {
		store.texts.Set(change[0], change[1])
		versions = append(versions, New(store, index))
	}
	want := []string{"[] t", "[view v] t", "[view v view w] t", "[view v] T", "[] T"}
	for _, i := range []int{2, 4, 0, 3, 1, 4, 2} {
		found, _ := versions[i].Find("T")
		if got := fmt.Sprint(versions[i].Dependents(t.Context(), "t", true), " ", found); got != want[i] {
			t.Errorf("version %d: got %s, want %s", i, got, want[i])
		}
	}
}

func TestQuestionsLookOnlyAtChanges(t *testing.T) {
	const objects = 2000
	store, index := views{lookups: new(int)}, NewIndex(eachWord)
	for i := range 2 * objects {
		name := fmt.Sprint("v", i%objects)
		c := New(store, index)
		c.Dependents(t.Context(), name, true)
		c.FindSchema("missing")
		if i < objects {
			store.texts.Set(name, fmt.Sprint("v", i-1))
		} else {
			store.texts.Delete(name)
		}
	}
	if *store.lookups > 20*objects {
		t.Errorf("%d lookups for %d objects", *store.lookups, objects)
	}
}
