package sqltest

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/nodetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// Chunks have their real size here, since VACUUM would merge small ones into one for two disks.
const smallDisksRows = 16 * column.ChunkRows

func TestATableLargerThanAnyDiskCanBeChanged(t *testing.T) {
	if testsize.Race {
		t.Skip("it needs millions of rows")
	}
	const keyed = "SET constraints = true; CREATE TABLE u (id BIGINT PRIMARY KEY, a BIGINT, b BIGINT); "
	for _, c := range []struct {
		name, script string
		table        string // has the result
		want         string // the same rows, as a query of t before the script
		rewrites     bool   // the first files of t must go
	}{
		{"copy", "CREATE TABLE u AS FROM t", "u", "FROM t", false},
		{"transaction", "BEGIN; CREATE TABLE u AS FROM t; COMMIT", "u", "FROM t", false},
		{"key", keyed + "INSERT INTO u FROM t", "u", "FROM t", false},
		{"one column", "UPDATE t SET a = a + 1", "t", "SELECT id, a + 1 a, b FROM t", false},
		{"all columns", "UPDATE t SET id = id + 1, a = a + 2, b = b + 3", "t", "SELECT id + 1 id, a + 2 a, b + 3 b FROM t", false},
		{"vacuum", "DELETE FROM t WHERE id % 6 = 0; VACUUM t", "t", "FROM t WHERE id % 6 > 0", true},
		{"compaction", "DELETE FROM t WHERE id % 10 < 3", "t", "FROM t WHERE id % 10 >= 3", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const sums = "SELECT COUNT(*), SUM(id), SUM(id % 1009 * a), SUM(id * (b % 1013)) FROM "
				d := openSmallDisks(t)
				want, before := Text(t, d.nodes[0], sums+"("+c.want+")", false), d.packs()
				conn := NewConn(d.nodes[1])
				defer conn.Close()
				RunAll(t, conn, strings.Split(c.script, "; ")...)
				time.Sleep(45 * time.Second) // simulated, for compaction, repair and retired pieces
				if got := Text(t, d.nodes[2], sums+c.table, false); got != want {
					t.Errorf("got %s, want %s", got, want)
				}
				for path := range d.packs() {
					if c.rewrites && before[path] > 0 {
						t.Errorf("%s was not rewritten", path)
					}
				}
				for i, refused := range d.refusals { // a statement may succeed without a full node
					if refused.Load() > 0 {
						t.Errorf("node %d had no space left", i)
					}
				}
			})
		})
	}
}

// smallDisks is a cluster of eight nodes with two replicas of a table t. Each disk has room for
// four fifths of t, and so is about a third full.
type smallDisks struct {
	nodes    []*Engine
	refusals []*atomic.Int64
	disks    map[string]*vfstest.Disk // by the directory of their node
}

func openSmallDisks(t *testing.T) *smallDisks {
	d, mesh := &smallDisks{disks: map[string]*vfstest.Disk{}}, cluster.NewMesh()
	dirs := make([]string, 8)
	for i := range dirs {
		dirs[i] = t.TempDir()
		d.disks[dirs[i]] = vfstest.NewDisk()
		e := openOnDisk(t, d.disks[dirs[i]], dirs[i])
		JoinMesh(t, e, 2, mesh.Join(fmt.Sprint("node", i)))
		d.nodes = append(d.nodes, e)
	}
	time.Sleep(20 * time.Second) // simulated, for the log to start
	RunAll(t, d.nodes[0], fmt.Sprintf(`CREATE TABLE t AS
		SELECT i id, i * i %% 251 a, i * i * 1000003 %% 281474976710597 b FROM range(%d) r (i)`, smallDisksRows))
	used, tableBytes := map[string]int64{}, int64(0)
	for path, size := range d.packs() {
		used[filepath.Dir(path)] += size
		tableBytes += size / 2
	}
	for _, dir := range dirs {
		d.refusals = append(d.refusals, nodetest.LimitDisk(d.disks[dir], dir, tableBytes*4/5-used[dir]))
	}
	return d
}

// packs returns the sizes of the files with rows, by path.
func (d *smallDisks) packs() map[string]int64 {
	sizes := map[string]int64{}
	for dir, disk := range d.disks {
		for name, content := range disk.Files(dir) {
			if filepath.Ext(name) == ".pack" {
				sizes[filepath.Join(dir, filepath.Base(name))] = int64(len(content))
			}
		}
	}
	return sizes
}

// openOnDisk opens an engine whose tables are on a simulated disk. The test must not be parallel.
func openOnDisk(t *testing.T, disk *vfstest.Disk, dir string) *Engine {
	path := "/"
	for name := range strings.SplitSeq(dir[1:], "/") {
		path = filepath.Join(path, name)
		if err := disk.Mkdir(path); err != nil {
			t.Fatal(err)
		}
	}
	defer func(system vfs.FS) { vfs.OS = system }(vfs.OS)
	vfs.OS = disk
	return OpenEngine(t, Options{Dir: dir, Threads: 1})
}
