package nodetest

import (
	"path"
	"sync/atomic"
	"syscall"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// LimitDisk lets the files in dir, the only directory in use, grow by at most free bytes. It counts
// the writes that it refuses.
func LimitDisk(disk *vfstest.Disk, dir string, free int64) *atomic.Int64 {
	refused, sizes := new(atomic.Int64), map[string]int64{}
	for name, b := range disk.Files(dir) {
		sizes[path.Base(name)] = int64(len(b))
	}
	disk.Fail(func(op vfstest.Op) error {
		name := path.Base(op.Name)
		switch op.Kind {
		case "create", "remove":
			free += sizes[name]
			delete(sizes, name)
		case "rename":
			to := path.Base(op.To)
			free += sizes[to]
			sizes[to] = sizes[name]
			delete(sizes, name)
		case "write":
			more := max(op.Off+int64(op.N)-sizes[name], 0)
			if more > free {
				refused.Add(1)
				return syscall.ENOSPC
			}
			free -= more
			sizes[name] += more
		}
		return nil
	})
	return refused
}
