package distribute

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/system/task"
)

// inputSpec says where a node finds the rows of a plan.Exchange.
type inputSpec struct {
	Output  string
	Dicts   []dictRef `json:",omitempty"`
	Sources []source  `json:",omitempty"`
	Inline  int       `json:",omitempty"` // the number of further blocks, which come with the request
	Own     bool      `json:",omitempty"` // all partitions of the Sources are read
	Readers []string  `json:",omitempty"` // for each partition the node that waits for a push, or ""

	inline [][]byte
	local  *output // has the inline blocks on the coordinator
}

// source is a node that holds rows of an output.
type source struct {
	Node   string
	Rows   int64
	Output string `json:",omitempty"` // replaces that of the inputSpec, for chunks that were handed over
	Pushes bool   `json:",omitempty"` // the node sends its rows unasked
}

// dictRef names the dictionary of a column of a table. Blocks have its number among those of their
// stage.
type dictRef struct {
	Table  string
	Column int

	table *cluster.Table // nil until it is found
}

// dictsOf returns the dictionaries that the first columns of n may have.
func dictsOf(n plan.Node, width int) (refs []dictRef) {
	type place struct {
		node   plan.Node
		column int
	}
	seen := map[place]bool{}
	var follow func(n plan.Node, e plan.Expr)
	follow = func(n plan.Node, e plan.Expr) {
		c, ok := e.(*plan.Column)
		if !ok || n == nil || c.T != column.String || seen[place{n, c.Index}] {
			return
		}
		seen[place{n, c.Index}] = true
		switch n := n.(type) {
		case *plan.Scan:
			if t, ok := n.Table.(*cluster.Table); ok && t.Shared() && !slices.Contains(refs, dictRef{t.ID(), n.Cols[c.Index], t}) {
				refs = append(refs, dictRef{t.ID(), n.Cols[c.Index], t})
			}
		case *plan.Union:
			for _, in := range n.Ins {
				follow(in, c)
			}
		case *plan.Partial:
			for _, k := range n.Aggregate.Keys {
				follow(n.Aggregate.Input, k)
			}
		default:
			from := plan.Origin(n, c)
			follow(from.Input, from.Expr)
		}
	}
	for _, c := range plan.ColumnsOf(n)[:width] {
		follow(n, c)
	}
	return refs
}

// numberDicts returns the index in refs of each dictionary that this node can use: see addDict.
func numberDicts(ctx context.Context, refs []dictRef) (map[*column.Dict]int, error) {
	dicts := map[*column.Dict]int{}
	for i, ref := range refs {
		if err := addDict(ctx, dicts, ref.table, ref.Column, i); err != nil {
			return nil, err
		}
	}
	return dicts, nil
}

// readerWith returns a reader for the blocks of a stage.
func readerWith(ctx context.Context, fields []column.Field, dicts []dictRef) *batchReader {
	return &batchReader{fields: fields, recent: &recentDicts{byColumn: make([]recentDict, len(fields))}, dict: func(k int) (*column.Dict, error) {
		if k >= len(dicts) {
			return nil, cluster.ErrGarbled
		}
		return dicts[k].table.Dict(ctx, dicts[k].Column)
	}}
}

// findDicts finds the tables of dictionaries that another node has named.
func (f *fragmentTables) findDicts(ctx context.Context, refs []dictRef) (err error) {
	for i := range refs {
		ref := &refs[i]
		if ref.table, err = f.table(ctx, ref.Table); err != nil {
			return err
		}
		if ref.Column < 0 || ref.Column >= plan.ColumnCount(ref.table) {
			return cluster.ErrGarbled
		}
	}
	return nil
}

// sourceError is the error of a node that should have sent rows to another.
type sourceError struct{ Node, Text string }

func (e *sourceError) Error() string { return fmt.Sprintf("node %s: %s", e.Node, e.Text) }

func init() {
	cluster.RegisterErrorType("source",
		func(e *sourceError) []byte { b, _ := json.Marshal(e); return b },
		func(b []byte) (*sourceError, error) { e := &sourceError{}; return e, json.Unmarshal(b, e) })
}

// blame returns the error of a request to a node as a sourceError, if another node may succeed.
func blame(ctx context.Context, node string, err error) error {
	if err != nil && ctx.Err() == nil && retriable(err) {
		return &sourceError{node, err.Error()}
	}
	return err
}

// input is the exec.Input of a plan.Exchange. It has all rows on this node before the first is
// read. So operators can read them again to spill, and the death of a node no longer matters.
type input struct {
	reader   batchReader // is copied for each use
	pulled   *output     // the blocks from other nodes
	sources  [][]inputBlock
	morsels  [][]piece
	received int64                        // bytes
	recent   []map[*inputBlock][]exec.Run // the last blocks that each worker has read from a file
}

// inputBlock is a block of an input.
type inputBlock struct {
	*block
	of   *output
	runs []exec.Run // only their Seq and Rows if the block is in a file
	file bool
}

// piece is a run of a block, or all its runs if run is negative.
type piece struct {
	*inputBlock
	run int
}

// newInput returns an input without rows, for the blocks of a number of sources. It must be closed.
func (r *Runner) newInput(reader *batchReader, sources int, o exec.Options) *input {
	return &input{reader: *reader, pulled: r.newOutput(o, 1), sources: make([][]inputBlock, sources),
		recent: make([]map[*inputBlock][]exec.Run, o.ThreadCount())}
}

// receive stores a block of a source. Each source may have a goroutine of its own.
func (in *input) receive(source int, data []byte) error {
	b, err := in.pulled.add(0, data)
	if err != nil {
		return err
	}
	return in.add(source, in.pulled, b, data, b.data != nil)
}

// add checks a block, and adds it to those of a source.
func (in *input) add(source int, of *output, b *block, data []byte, cached bool) error {
	reader := in.reader
	runs, err := reader.read(data)
	for i := 0; i < len(runs) && !cached; i++ {
		runs[i] = exec.Run{Seq: runs[i].Seq, Rows: runs[i].Rows}
	}
	in.sources[source] = append(in.sources[source], inputBlock{b, of, runs, !cached})
	return err
}

// addOwn adds a partition of an output of this node, or all, without a copy.
func (in *input) addOwn(source int, of *output, part int) error {
	for _, b := range of.blocks(part) {
		data, cached, err := of.read(b, false)
		if err == nil {
			err = in.add(source, of, b, data, cached)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// rows returns the number of rows from a source.
func (in *input) rows(source int) (rows int64) {
	for _, b := range in.sources[source] {
		rows += rowsOf(b.runs)
	}
	return rows
}

// index cuts the rows into morsels, after the last block.
func (in *input) index(ordered bool) {
	var pieces []piece
	for _, blocks := range in.sources {
		for i := range blocks {
			if !ordered {
				in.morsels = append(in.morsels, []piece{{&blocks[i], -1}})
				continue
			}
			for k := range blocks[i].runs {
				pieces = append(pieces, piece{&blocks[i], k})
			}
		}
	}
	slices.SortStableFunc(pieces, func(a, b piece) int { return cmp.Compare(a.seq(), b.seq()) })
	for lo, hi := 0, 1; lo < len(pieces); hi++ {
		if hi == len(pieces) || pieces[hi].seq() != pieces[lo].seq() {
			in.morsels, lo = append(in.morsels, pieces[lo:hi]), hi
		}
	}
	in.received = in.pulled.bytes
}

func (p piece) seq() uint64 { return p.runs[p.run].Seq }

func (in *input) Morsels() int     { return len(in.morsels) }
func (in *input) Seq(m int) uint64 { return in.morsels[m][0].seq() }

func (in *input) InMemory() bool {
	return !slices.ContainsFunc(in.morsels, func(m []piece) bool { return slices.ContainsFunc(m, func(p piece) bool { return p.file }) })
}

// recentBlocks is the number of blocks from a file that a worker keeps while it merges their runs.
const recentBlocks = 16

func (in *input) Read(worker, m int, read func(*exec.Run) error) error {
	for _, p := range in.morsels[m] {
		runs, err := in.runsOf(worker, p)
		if err == nil && p.run >= 0 {
			runs = runs[p.run : p.run+1]
		}
		for i := 0; i < len(runs) && err == nil; i++ {
			err = read(&runs[i])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// runsOf returns the runs of the block of a piece, with their rows.
func (in *input) runsOf(worker int, p piece) ([]exec.Run, error) {
	if !p.file {
		return p.runs, nil
	}
	if runs := in.recent[worker][p.inputBlock]; runs != nil {
		return runs, nil
	}
	data, _, err := p.of.read(p.block, false)
	if err != nil {
		return nil, err
	}
	reader := in.reader
	runs, err := reader.read(data)
	if p.run >= 0 && err == nil {
		if n := len(in.recent[worker]); n == 0 || n == recentBlocks {
			in.recent[worker] = map[*inputBlock][]exec.Run{}
		}
		in.recent[worker][p.inputBlock] = runs
	}
	return runs, err
}

// inputs are the inputs of a plan, in the order of its Exchanges.
type inputs []*input

func (all inputs) close() {
	for _, in := range all {
		in.pulled.close()
	}
}

// pull gets the rows for the Exchanges of n, from all their sources at the same time, and sets
// o.Inputs. stage is the id under which pushes arrive. The requests end with pulling, and the
// inputs can be read until ctx ends. The result must be closed, also after an error.
func (r *Runner) pull(
	ctx, pulling context.Context, stage string, n plan.Node, specs []inputSpec, o *exec.Options,
) (all inputs, err error) {
	exchanges := plan.Leaves[*plan.Exchange](n)
	if len(exchanges) != len(specs) {
		return nil, cluster.ErrGarbled
	}
	o.Inputs = map[*plan.Exchange]exec.Input{}
	g, pulling := task.WithContext(pulling)
	var pushed []inputSource
	for i, x := range exchanges {
		spec := specs[i]
		in := r.newInput(readerWith(ctx, x.Schema, spec.Dicts), len(spec.Sources)+1, *o)
		all, o.Inputs[x] = append(all, in), in
		q := pullRequest{Output: spec.Output, Part: o.Node, Take: !x.All && !x.Again, Packed: true}
		if x.All {
			q.Part = allParts
		}
		for k, from := range spec.Sources {
			s := inputSource{source: from, request: q, input: in, number: k, key: pushKey{stage, i, from.Node}}
			s.request.Output = cmp.Or(from.Output, q.Output)
			if spec.Own {
				s.request.Part = allParts
			}
			if from.Pushes {
				pushed = append(pushed, s)
			} else {
				g.Go(func() error { return r.readSource(pulling, s, nil) })
			}
		}
		err = cmp.Or(err, in.addInline(spec, q.Part))
	}
	pushes := r.inboxes.collect(pulling, stage, len(pushed))
	for _, s := range pushed {
		if blocks := pushes[s.key]; blocks != nil {
			err = cmp.Or(err, r.readSource(pulling, s, blocks))
		} else {
			g.Go(func() error { return r.readSource(pulling, s, nil) })
		}
	}
	if err = cmp.Or(g.Wait(), err); err != nil {
		return all, err
	}
	for i, in := range all {
		in.index(exchanges[i].Ordered)
	}
	return all, nil
}

// addInline adds the blocks for a partition that have come with the request, as the last source.
func (in *input) addInline(spec inputSpec, part int) (err error) {
	if spec.local != nil {
		return in.addOwn(len(spec.Sources), spec.local, part)
	}
	for k := 0; k < len(spec.inline) && err == nil; k++ {
		err = in.receive(len(spec.Sources), spec.inline[k])
	}
	return err
}

// inputSource is a source of an input that is being filled.
type inputSource struct {
	source
	input   *input
	number  int // among the sources of the input
	request pullRequest
	key     pushKey
}

// readSource adds the blocks of a source to its input. Unless they were pushed, it gets them.
func (r *Runner) readSource(ctx context.Context, s inputSource, pushed [][]byte) (err error) {
	receive := unpacking(func(data []byte) error { return s.input.receive(s.number, data) })
	switch {
	case pushed != nil:
		for k := 0; k < len(pushed) && err == nil; k++ {
			err = receive(pushed[k])
		}
	case s.Node != r.Node.ID():
		err = r.Node.Fetch(ctx, cluster.Member{ID: s.Node}, kindPull, cluster.Encode(s.request), receive)
	default:
		var own *output
		if own, err = r.outputs.find(s.request.Output); err == nil {
			err = s.input.addOwn(s.number, own, s.request.Part)
		}
	}
	if rows := s.input.rows(s.number); err == nil && rows != s.Rows {
		err = fmt.Errorf("%w: %d rows instead of %d", cluster.ErrGarbled, rows, s.Rows)
	}
	return blame(ctx, s.Node, err)
}
