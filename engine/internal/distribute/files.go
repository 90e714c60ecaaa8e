package distribute

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// File is a table of files that all nodes may have opened. Each can then read any chunk. The ID in
// its traits begins with FilePrefix, and Runner.File finds the table by it.
type File interface {
	plan.Table
	// Spreads reports whether all nodes should run a scan. Only then have they opened the files.
	Spreads(*plan.Scan) bool
	// Assign returns for each chunk the index of one of the nodes.
	Assign(chunks []int, nodes []cluster.Member) []int
}

// FilePrefix tells the IDs of files from those of stored tables.
const FilePrefix = "file:"

// OpenFile is a File as a node has opened it.
type OpenFile interface {
	plan.Table
	Release() error
}

// sharedOrFile reports whether other nodes should run a scan.
func sharedOrFile(s *plan.Scan) bool {
	f, ok := s.Table.(File)
	return shared(s) || ok && f.Spreads(s)
}

// file returns the file with an id, and holds it. A node that joined too late for it, or has lost
// the coordinator meanwhile, takes no further part in the query.
func (f *fragmentTables) file(id string) (plan.Table, error) {
	t := f.runner.File(id)
	if t == nil {
		return nil, fmt.Errorf("%w: it has not opened the files", cluster.ErrUnavailable)
	}
	f.files = append(f.files, t)
	return t, nil
}

// assignFile is assign for a File. It makes each node the only holder of its chunks.
func (r *replicas) assignFile(f File, chunks []int) (parts []part, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	nodes := slices.DeleteFunc(slices.Clone(r.node.Members()), func(m cluster.Member) bool { return r.lost[m.ID] != nil })
	if len(nodes) == 0 {
		return nil, fmt.Errorf("read %s: %w", f.Name(), cmp.Or(r.lost[r.node.ID()], cluster.ErrClosed))
	}
	nodes = r.preferAnswering(nodes)
	for i, owner := range f.Assign(chunks, nodes) {
		parts, r.holders[chunks[i]] = withChunk(parts, nodes[owner], chunks[i]), nodes[owner:owner+1:owner+1]
	}
	return parts, nil
}
