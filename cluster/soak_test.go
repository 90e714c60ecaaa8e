package cluster

import (
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// countCollections adds the lengths of all maps and slices in v, and in the structs of this package
// and of storage that it points to, by the names of their fields. So it also finds fields that come
// later.
func countCollections(counts map[string]int, name string, v reflect.Value, seen map[uintptr]bool) {
	switch v.Kind() {
	case reflect.Map, reflect.Slice:
		counts[name] += v.Len()
	case reflect.Interface:
		countCollections(counts, name, v.Elem(), seen)
	case reflect.Pointer:
		if !v.IsNil() && !seen[v.Pointer()] {
			seen[v.Pointer()] = true
			countCollections(counts, name, v.Elem(), seen)
		}
	case reflect.Struct:
		ours := slices.Contains([]string{reflect.TypeFor[Node]().PkgPath(), reflect.TypeFor[storage.Manifest]().PkgPath()}, v.Type().PkgPath())
		for i := 0; i < v.NumField() && ours; i++ {
			countCollections(counts, name+"."+v.Type().Field(i).Name, v.Field(i), seen)
		}
	}
}

// stacks returns those of all goroutines. runtime.NumGoroutine would also count dead ones while the
// garbage collector frees their stacks.
func stacks() []string {
	b := make([]byte, 1<<20)
	all := strings.Split(string(b[:runtime.Stack(b, true)]), "\n\n")
	return slices.DeleteFunc(all, func(s string) bool { return strings.Contains(s, "testing.(*T).Parallel") }) // other tests
}

// countResources returns what the nodes hold together. Each of Node.prepared has a timer.
func countResources(nodes []*Node, disks []*vfstest.Disk) map[string]int {
	counts := map[string]int{"goroutines": len(stacks())}
	for i, n := range nodes {
		mappings, descriptors := disks[i].Open()
		files, _ := disks[i].List(dataDir)
		counts["mappings"] += mappings
		if n.backend.Replica() != nil {
			descriptors-- // the log stays open
		}
		counts["descriptors"] += descriptors
		counts["files"] += len(files)
		counts["locks"] += n.locks.Len()
		countCollections(counts, "Node", reflect.ValueOf(n), map[uintptr]bool{})
	}
	delete(counts, "Node.backend.log.logContent.replica.Config.Data") // bytes of the list of voters
	delete(counts, "Node.placements.all")                             // it is emptied at maxPlacements
	return counts
}

// Each minute a node inserts a row and another reads the table. Every fourth hour there is a burst
// of 110 inserts a second.
func TestResourcesStayFlatDuringADayOfInserts(t *testing.T) {
	hours := testsize.Of(1, 2, 24)
	soak := func(t *testing.T, nodes []*Node, disks []*vfstest.Disk) {
		s := sample{seed: 1, chunkRows: 1, columns: 2}
		must(t, s.load(nodes[0], "t"))
		insert := func(pause time.Duration) {
			must(t, s.append(nodes[s.rows%len(nodes)], "t", s.rows, s.rows+1))
			s.rows++
			time.Sleep(pause)
		}
		for hour := range hours {
			for minute := range 60 {
				insert(time.Minute)
				readKinds(t, nodes[minute%len(nodes)])
			}
			for i := 0; i < 200 && hour%4 == 0; i++ {
				insert(time.Second / 110)
			}
			synctest.Wait()
			// Each node has less than compactionFanIn segments of each of three sizes, and retains those
			// of all nodes, in two files each.
			most := len(nodes) * (2*collectEvery + 3*compactionFanIn*len(nodes))
			for what, count := range countResources(nodes, disks) {
				limit := most
				switch what {
				case "files":
					limit = 2 * most
				case "descriptors", "Node.catalogue.entries.dropped", "Node.compactor.queue", "locks":
					limit = 0
				case "goroutines":
					limit = 4 + 15*len(nodes)
				}
				if count > limit {
					t.Fatalf("after %d hours and %d inserts: %d of %s\n%s", hour+1, s.rows, count, what, strings.Join(stacks(), "\n\n"))
				}
			}
		}
		tab, err := nodes[0].Table(t.Context(), "t")
		must(t, err)
		if tab.Rows() != int64(s.rows) {
			t.Errorf("%d rows of %d", tab.Rows(), s.rows)
		}
		must(t, tab.Release())
	}
	t.Run("without a cluster", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			disk := vfstest.NewDisk()
			soak(t, []*Node{open(t, Options{Dir: dataDir, FS: disk})}, []*vfstest.Disk{disk})
		})
	})
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := startMesh(t, nodes, 2, true)
				soak(t, m.nodes, m.disks)
			})
		})
	}
}
