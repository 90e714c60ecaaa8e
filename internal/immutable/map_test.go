package immutable

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestVersionsAgreeWithCopiesOfAMap(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	versions, models := []Map[int]{{}}, []map[string]int{{}}
	for step := 1; step < 2000; step++ {
		from, other := max(0, step-1-r.IntN(3)), r.IntN(step)
		m, model, key := versions[from], maps.Clone(models[from]), strconv.Itoa(r.IntN(150))
		if r.IntN(3) == 0 {
			m.Delete(key)
			delete(model, key)
		} else {
			m.Set(key, step)
			model[key] = step
		}
		versions, models = append(versions, m), append(models, model)
		if m.Len() != len(model) || m.Get(key) != model[key] || m.Has(key) != (model[key] > 0) {
			t.Fatalf("step %d: %d keys, and %s is %d; want %v", step, m.Len(), key, m.Get(key), model)
		}
		if got := maps.Collect(versions[other].All()); !maps.Equal(got, models[other]) {
			t.Fatalf("step %d: version %d is %v, want %v", step, other, got, models[other])
		}
		var got []string
		for k := range m.WithPrefix(key) {
			got = append(got, k)
		}
		want := slices.DeleteFunc(slices.Sorted(maps.Keys(model)), func(k string) bool { return !strings.HasPrefix(k, key) })
		if !slices.Equal(got, want) {
			t.Fatalf("step %d: the prefix %s has %v, want %v", step, key, got, want)
		}
		changed := maps.Clone(model)
		maps.Copy(changed, models[other])
		maps.DeleteFunc(changed, func(k string, _ int) bool { return model[k] == models[other][k] })
		got, want = slices.Collect(m.Diff(versions[other])), slices.Sorted(maps.Keys(changed))
		if !slices.Equal(got, want) {
			t.Fatalf("step %d: it differs from version %d in %v, want %v", step, other, got, want)
		}
	}
}

func TestAChangeCopiesOnlyAPath(t *testing.T) {
	var m Map[int]
	for i := range 20000 {
		m.Set(strconv.Itoa(100000+i), i)
	}
	allocations := testing.AllocsPerRun(10, func() {
		next := m
		next.Set("110000a", 1)
		for range next.Diff(m) {
		}
	})
	if allocations > 300 {
		t.Errorf("%v allocations", allocations)
	}
}
