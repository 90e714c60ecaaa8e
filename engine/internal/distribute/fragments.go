package distribute

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"strings"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
)

// kindFragment is the request to run a fragment. It holds the number of chunks to read, the chunks,
// each as its difference from the one before, and the plan. The response consists of blocks of a
// batchWriter.
const kindFragment = "fragment"

func (r *Runner) fragmentRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	return counting(ctx, nil, out, func(ctx context.Context) error { return r.runFragment(ctx, request, nil, out) })
}

// runFragment writes the rows for a request of kindFragment to out. marks may be nil.
func (r *Runner) runFragment(ctx context.Context, request []byte, marks *fragment.Marks, out func([]byte) error) error {
	tables := r.newFragmentTables()
	defer tables.release()
	n, o, err := tables.open(ctx, request, marks)
	if err != nil {
		return err
	}
	return answer(ctx, n, o, out)
}

// Open reads a fragment that another node made with AtData, to run it over chunks of this node.
// Call release when it has run.
func (r *Runner) Open(ctx context.Context, request []byte) (n plan.Node, o exec.Options, release func(), err error) {
	tables := r.newFragmentTables()
	if n, o, err = tables.open(ctx, request, nil); err == nil && !fragment.Streams(n, shared) {
		err = cluster.ErrGarbled
	}
	if err != nil {
		tables.release()
		return nil, o, nil, err
	}
	return n, o, tables.release, nil
}

// answer runs a fragment and writes its rows to out. They are in their order if the request is for
// one chunk, or has a limit. Otherwise the reader must sort them by Seq, if their order matters.
func answer(ctx context.Context, n plan.Node, o exec.Options, out func([]byte) error) error {
	if !inOrder(n, o) {
		return answerUnordered(ctx, n, o, out)
	}
	w, err := writerOf(ctx, n, o, out)
	if err != nil {
		return err
	}
	if err := exec.InOrder(ctx, n, o, w.write); err != nil {
		return err
	}
	return w.end()
}

// inOrder reports whether the rows of a fragment must leave in their order.
func inOrder(n plan.Node, o exec.Options) bool {
	if o.Inputs != nil {
		return false
	}
	switch n.(type) {
	case *plan.Partial:
		return false
	case *plan.Top, *plan.Limit:
		return true
	}
	return len(o.Chunks[leaf(n)]) < 2
}

// answerUnordered runs a fragment with a writer for each worker, so that no batch has to wait for
// its turn.
func answerUnordered(ctx context.Context, n plan.Node, o exec.Options, out func([]byte) error) error {
	var mu sync.Mutex
	one := func(b []byte) error {
		mu.Lock()
		defer mu.Unlock()
		return out(b)
	}
	writers := make([]*batchWriter, o.ThreadCount())
	for w := range writers {
		var err error
		if writers[w], err = writerOf(ctx, n, o, one); err != nil {
			return err
		}
	}
	if err := exec.Each(ctx, n, o, func(w int, b *vector.Batch) error { return writers[w].write(b) }); err != nil {
		return err
	}
	return endAll(writers, out)
}

// fragmentTables holds the tables of fragments that other nodes have sent.
type fragmentTables struct {
	runner *Runner
	tables map[string]*cluster.Table
	files  []OpenFile
}

func (r *Runner) newFragmentTables() *fragmentTables {
	return &fragmentTables{runner: r, tables: map[string]*cluster.Table{}}
}

func (f *fragmentTables) release() {
	for _, t := range f.tables {
		// The error is about files that were removed meanwhile. It does not matter to this query.
		_ = t.Release()
	}
	for _, t := range f.files {
		_ = t.Release() // the file was only read
	}
}

// table returns the table with an id, and holds it.
func (f *fragmentTables) table(ctx context.Context, id string) (t *cluster.Table, err error) {
	if t = f.tables[id]; t == nil {
		if t, err = f.runner.Node.TableOf(ctx, id); err == nil {
			f.tables[id] = t
		}
	}
	return t, err
}

// resolver returns the function that finds the tables of fragments.
func (f *fragmentTables) resolver(ctx context.Context) fragment.Resolve {
	return func(ref fragment.TableRef) (plan.Table, error) {
		if strings.HasPrefix(ref.ID, FilePrefix) {
			return f.file(ref.ID)
		}
		return f.table(ctx, ref.ID)
	}
}

// open reads a request to run a fragment. It returns an error if a chunk is not on this node.
func (f *fragmentTables) open(ctx context.Context, request []byte, marks *fragment.Marks) (n plan.Node, o exec.Options, err error) {
	chunks, text, err := cutChunks(request)
	if err != nil {
		return nil, o, err
	}
	if n, err = fragment.DecodeMarked(text, marks, f.resolver(ctx)); err != nil {
		return nil, o, err
	}
	if leaf(n) == nil {
		return nil, o, cluster.ErrGarbled
	}
	return n, f.runner.partOptions(ctx, n, chunks), checkChunks(leaf(n), chunks)
}

// checkChunks returns an error unless this node has some chunks of the table of a scan.
func checkChunks(scan *plan.Scan, chunks []int) error {
	t, stored := scan.Table.(*cluster.Table)
	for _, c := range chunks {
		if c < 0 || c >= scan.Table.Chunks() {
			return cluster.ErrGarbled
		}
		if stored && !t.Has(c) {
			return fmt.Errorf("read table %s, chunk %d: %w", t.Name(), c, cluster.ErrMoved)
		}
	}
	return nil
}

// leaf returns the Scan of a fragment, or nil if it has none or several.
func leaf(n plan.Node) *plan.Scan {
	if scans := plan.Leaves[*plan.Scan](n); len(scans) == 1 {
		return scans[0]
	}
	return nil
}

// firstScan returns the Scan whose table has the dictionaries for the blocks of a fragment.
func firstScan(n plan.Node) *plan.Scan {
	for {
		switch at := n.(type) {
		case *plan.Scan:
			return at
		case *plan.Exchange:
			n = at.Input
		case *plan.Join:
			_, n = join.Sides(at)
		default:
			if n == nil || len(n.Inputs()) == 0 {
				return &plan.Scan{}
			}
			n = n.Inputs()[0]
		}
	}
}

// writerOf returns a writer for the rows of a fragment.
func writerOf(ctx context.Context, n plan.Node, o exec.Options, out func([]byte) error) (*batchWriter, error) {
	dicts, err := tableDicts(ctx, firstScan(n))
	if err != nil {
		return nil, err
	}
	w := newBatchWriter(n.Fields(), dicts, out)
	w.fit(o, 1)
	return w, nil
}

// readerOf returns a reader for the rows that the writer of a fragment writes.
func readerOf(ctx context.Context, n plan.Node) *batchReader {
	t, _ := firstScan(n).Table.(*cluster.Table)
	return &batchReader{fields: n.Fields(), dict: func(col int) (*column.Dict, error) {
		if t == nil || col >= plan.ColumnCount(t) {
			return nil, cluster.ErrGarbled
		}
		return t.Dict(ctx, col)
	}}
}

func appendChunks(chunks []int) []byte {
	b := binary.AppendUvarint(nil, uint64(len(chunks)))
	last := 0
	for _, c := range chunks {
		b = binary.AppendUvarint(b, uint64(c-last))
		last = c
	}
	return b
}

func cutChunks(b []byte) (chunks []int, rest []byte, err error) {
	r := codec.Reader{B: b}
	last := 0
	for range r.Count(len(b)) {
		last += r.Count(math.MaxInt32)
		chunks = append(chunks, last)
	}
	if r.Err != nil {
		return nil, nil, cluster.ErrGarbled
	}
	return chunks, r.B, nil
}
