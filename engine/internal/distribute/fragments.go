package distribute

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/fragment"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
)

// kindFragment is the request to run a fragment. It holds the number of chunks to read, the chunks,
// each as its difference from the one before, and the plan. The answer consists of blocks of a
// batchWriter.
const kindFragment = "fragment"

func (r *Runner) fragmentRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	tables := r.newFragmentTables()
	defer tables.release()
	n, o, err := tables.open(ctx, request)
	if err != nil {
		return err
	}
	return tables.run(ctx, n, o, out)
}

// Open reads a fragment that another node made with AtData, to run it over chunks of this node.
// Call release when it has run.
func (r *Runner) Open(ctx context.Context, request []byte) (n plan.Node, o exec.Options, release func(), err error) {
	tables := r.newFragmentTables()
	if n, o, err = tables.open(ctx, request); err == nil && !fragment.Streams(n, shared) {
		err = cluster.ErrGarbled
	}
	if err != nil {
		tables.release()
		return nil, o, nil, err
	}
	return n, o, tables.release, nil
}

// run runs a fragment and writes its rows to out, in their order if they have one.
func (f *fragmentTables) run(ctx context.Context, n plan.Node, o exec.Options, out func([]byte) error) error {
	if _, state := n.(*plan.Partial); state || (&plan.Remote{Fragment: n}).Shuffles() != nil {
		return f.runUnordered(ctx, n, o, out)
	}
	w, err := f.writer(ctx, n, out)
	if err != nil {
		return err
	}
	if err := exec.InOrder(ctx, n, o, w.write); err != nil {
		return err
	}
	return w.end()
}

// runUnordered runs a fragment with a writer for each worker, so that no batch has to wait for its
// turn.
func (f *fragmentTables) runUnordered(ctx context.Context, n plan.Node, o exec.Options, out func([]byte) error) error {
	var mu sync.Mutex
	one := func(b []byte) error {
		mu.Lock()
		defer mu.Unlock()
		return out(b)
	}
	writers := make([]*batchWriter, o.ThreadCount())
	for w := range writers {
		var err error
		if writers[w], err = f.writer(ctx, n, one); err != nil {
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
}

func (r *Runner) newFragmentTables() *fragmentTables {
	return &fragmentTables{r, map[string]*cluster.Table{}}
}

func (f *fragmentTables) release() {
	for _, t := range f.tables {
		// The error is about files that were removed meanwhile. It does not matter to this query.
		_ = t.Release()
	}
}

// decode returns the plan of a fragment.
func (f *fragmentTables) decode(ctx context.Context, text []byte) (plan.Node, error) {
	return fragment.Decode(text, func(ref fragment.TableRef) (plan.Table, error) {
		t := f.tables[ref.ID]
		if t == nil {
			var err error
			if t, err = f.runner.Node.TableOf(ctx, ref.ID); err != nil {
				return nil, err
			}
			f.tables[ref.ID] = t
		}
		return t, nil
	})
}

// open reads a request to run a fragment. It returns an error if a chunk is not on this node.
func (f *fragmentTables) open(ctx context.Context, request []byte) (n plan.Node, o exec.Options, err error) {
	o = f.runner.Options(ctx)
	chunks, text, err := cutChunks(request)
	if err != nil {
		return nil, o, err
	}
	o.Chunks = chunks
	if n, err = f.decode(ctx, text); err != nil {
		return nil, o, err
	}
	scan := leaf(n)
	if scan == nil {
		return nil, o, cluster.ErrGarbled
	}
	if t, ok := scan.Table.(*cluster.Table); ok {
		for _, c := range chunks {
			if !t.Has(c) {
				return nil, o, fmt.Errorf("read table %s, chunk %d: %w", t.Name(), c, cluster.ErrMoved)
			}
		}
	}
	return n, o, nil
}

// leaf returns the Scan of a fragment, or nil if it has none or several.
func leaf(n plan.Node) *plan.Scan {
	for {
		if s, ok := n.(*plan.Scan); ok {
			return s
		}
		if n = plan.AtData(n); n == nil {
			return nil
		}
	}
}

// writer returns a writer for the rows of a fragment.
func (f *fragmentTables) writer(ctx context.Context, n plan.Node, out func([]byte) error) (*batchWriter, error) {
	dicts, err := tableDicts(ctx, (&plan.Remote{Fragment: n}).Scan())
	if err != nil {
		return nil, err
	}
	return newBatchWriter(n.Fields(), dicts, out), nil
}

// reader returns a reader for the rows that another node's writer writes.
func (f *fragmentTables) reader(ctx context.Context, n plan.Node) *batchReader {
	return readerOf(ctx, n, (&plan.Remote{Fragment: n}).Scan().Table.(*cluster.Table))
}

func readerOf(ctx context.Context, n plan.Node, t *cluster.Table) *batchReader {
	return &batchReader{fields: n.Fields(), dict: func(col int) (*column.Dict, error) {
		if col >= len(t.Fields()) {
			return nil, cluster.ErrGarbled
		}
		return t.Dict(ctx, col)
	}}
}

// runFragment runs a fragment on this node, over some of its chunks.
func (r *Runner) runFragment(ctx context.Context, n plan.Node, chunks []int, push func(*vector.Batch) error) error {
	o := r.Options(ctx)
	o.Chunks = chunks
	return exec.InOrder(ctx, n, o, push)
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

// distributor runs the fragments of one query on the nodes that have their chunks.
type distributor struct {
	runner *Runner
	runs   map[*plan.Remote]*fragmentRun // for EXPLAIN; nil if nobody needs them
}

// fragmentRun is a running fragment.
type fragmentRun struct {
	*replicas
	runner  *Runner
	node    plan.Node
	text    []byte // the encoded plan
	planned []part
	done    []doneUnit // guarded by mu
}

// doneUnit is what came of a part.
type doneUnit struct {
	part
	rows, bytes int64
	failed      bool
}

func (d distributor) Units(ctx context.Context, n *plan.Remote, what plan.Node) ([]exec.Unit, error) {
	scan := leaf(what)
	t := scan.Table.(*cluster.Table)
	text, err := fragment.Encode(what)
	if err != nil {
		return nil, err
	}
	at, err := d.runner.replicasOf(ctx, t)
	if err != nil {
		return nil, err
	}
	r := &fragmentRun{replicas: at, runner: d.runner, node: what, text: text}
	if d.runs != nil {
		d.runs[n] = r
	}
	chunks := scan.WithRuntimeFilter().ChunkList()
	if sh := (&plan.Remote{Fragment: what}).Shuffles(); sh != nil {
		return r.shuffled(ctx, sh)
	}
	switch n.Fragment.(type) {
	case *plan.Top, *plan.Partial: // one part for each node
		if r.planned, err = r.assign(chunks); err != nil {
			return nil, err
		}
	default:
		if scan.RuntimeFilter != nil {
			if r.planned, err = r.grouped(chunks); err != nil {
				return nil, err
			}
			break
		}
		for i, c := range chunks {
			node, err := r.holder(c, i)
			if err != nil {
				return nil, err
			}
			r.planned = append(r.planned, part{node, []int{c}})
		}
	}
	units := make([]exec.Unit, len(r.planned))
	for i, p := range r.planned {
		units[i] = r.unit(p)
	}
	return units, nil
}

const (
	// requestBytes is the length of a fragment for which it is worth reading one more chunk in a
	// request.
	requestBytes = 4 << 10
	// maxTogether limits the chunks of a request, since its whole answer waits in memory.
	maxTogether = 16
)

// grouped returns parts whose requests are few if the fragment is long. The order of their rows
// does not matter.
func (r *fragmentRun) grouped(chunks []int) (parts []part, err error) {
	nodes, err := r.assign(chunks)
	if err != nil {
		return nil, err
	}
	size := min(1+len(r.text)/requestBytes, maxTogether)
	for at, more := 0, true; more; at += size {
		more = false
		for _, p := range nodes {
			if at < len(p.chunks) {
				parts = append(parts, part{p.node, p.chunks[at:min(at+size, len(p.chunks))]})
				more = true
			}
		}
	}
	return parts, nil
}

// unit returns a Unit that runs a part. If the node fails, other nodes run it again.
func (r *fragmentRun) unit(p part) exec.Unit {
	return func(ctx context.Context) ([]exec.Run, error) {
		parts, err := runPart(ctx, r.replicas, p, func(ctx context.Context, p part) ([]exec.Run, error) {
			runs, bytes, err := r.try(ctx, p)
			r.note(p, runs, bytes, err)
			return runs, err
		})
		if len(parts) == 1 {
			return parts[0], err
		}
		return slices.Concat(parts...), err
	}
}

// note records the result of a part.
func (r *fragmentRun) note(p part, runs []exec.Run, bytes int64, err error) {
	d := doneUnit{part: p, bytes: bytes, failed: err != nil}
	for _, run := range runs {
		d.rows += int64(run.Rows)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.done = append(r.done, d)
}

// try runs a part on its node. It returns the rows, and the number of bytes received.
func (r *fragmentRun) try(ctx context.Context, p part) (runs []exec.Run, bytes int64, err error) {
	if p.node.ID == r.runner.Node.ID() {
		err = r.runner.runFragment(ctx, r.node, p.chunks, func(b *vector.Batch) error {
			runs = append(runs, exec.BatchRun(b))
			return nil
		})
		return runs, 0, err
	}
	return r.fetch(ctx, p.node, kindFragment, append(appendChunks(p.chunks), r.text...))
}

// fetch returns the rows of the fragment from another node.
func (r *fragmentRun) fetch(ctx context.Context, node cluster.Member, kind string, request []byte) (runs []exec.Run, bytes int64, err error) {
	in := readerOf(ctx, r.node, r.table)
	err = r.runner.Node.Fetch(ctx, node, kind, request, func(block []byte) error {
		bytes += int64(len(block))
		more, err := in.read(block)
		runs = append(runs, more...)
		return err
	})
	if cut := in.close(); err == nil {
		err = cut
	}
	return runs, bytes, err
}
