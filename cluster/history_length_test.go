package cluster

import (
	"fmt"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// openWithVersions returns a node whose table t has got 60 rows and a version in each of some past
// minutes. Thinning leaves that of a row a second.
func openWithVersions(t testing.TB, minutes int) *Node {
	ctx := t.Context()
	n, err := Open(ctx, Options{})
	must(t, err)
	t.Cleanup(func() { n.Close() })
	n.compactor.close()
	must(t, rowsFrom(0, 60).store(ctx, withHistory(n), "t", 60))
	id, start := n.Snapshot().ids.Get("t"), time.Now().Add(-time.Duration(minutes+1)*time.Minute)
	for i := range minutes {
		must(t, n.commitRecord(ctx, localLog, nil, func() (record, error) {
			old := n.logged(id)
			next := *old
			next.History = new(*old.History)
			next.History.Present.Time = start.Add(time.Duration(i) * time.Minute)
			return record{edits: []storage.Edit{revise(old, next)}, hasVersions: true}, nil
		}))
		must(t, rowsFrom(0, 60).store(ctx, n.Append, "t", 60))
		compactNow(t, n)
	}
	if kept := n.logged(id).History.Len(); kept != minutes {
		t.Fatalf("%d versions of %d minutes", kept, minutes)
	}
	return n
}

func TestACommitAllocatesNoMoreWithALongHistory(t *testing.T) {
	allocations := func(versions int) float64 {
		n := openWithVersions(t, versions)
		must(t, n.Vacuum(t.Context(), "t"))
		return testing.AllocsPerRun(5, func() { must(t, rowsFrom(0, 1).store(t.Context(), n.Append, "t", 1)) })
	}
	versions := testsize.Of(400, 400, 3000)
	if few, many := allocations(10), allocations(versions); many-few >= float64(versions) {
		t.Errorf("%.0f allocations with 10 versions, and %.0f with %d", few, many, versions)
	}
}

// The longer history is that of a week. The time of a commit includes its share of compaction.
func BenchmarkHistory(b *testing.B) {
	for _, versions := range []int{maxVersions, 7 * 24 * 60} {
		ctx, n := b.Context(), openWithVersions(b, versions)
		run := func(name string, f func(*testing.B)) {
			b.Run(fmt.Sprintf("%s/versions=%d", name, versions), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					f(b)
				}
			})
		}
		run("list", func(*testing.B) { n.Snapshot().Versions("t") })
		run("oldest", func(b *testing.B) { // AT caches the result
			state := n.logged(n.Snapshot().ids.Get("t"))
			_, err := state.Earlier(state.RevisionOf(1))
			must(b, err)
		})
		run("expiry", func(b *testing.B) { must(b, n.ExpireVersions(ctx, "t", time.Time{})) })
		run("commit", func(b *testing.B) {
			must(b, rowsFrom(0, 1).store(ctx, n.Append, "t", 1))
			compactNow(b, n)
		})
	}
}
