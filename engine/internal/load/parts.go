package load

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// parts is the coordinator's side of a table that several nodes write, each one part: ranges of a
// file, or some rows of a query.
//
//  1. Each node encodes its rows with dictionaries of its own, and holds the chunks (partWriter).
//  2. When all have reported their chunks, the coordinator numbers these. The table gets the leaves
//     that all parts have.
//  3. It merges the dictionaries of one part after the other into those of the table. These give
//     up when strings hardly repeat, as on one node.
//  4. Each node fetches its numbers and codes, and sends its chunks to their replicas.
//
// The request for a part lives as long as the load, so the end of one ends the other.
type parts struct {
	loader  *Loader
	w       *cluster.Writer
	request partRequest
	all     []*part
	missing atomic.Int64  // parts that have not reported
	placed  chan struct{} // closed after step 2

	numbered bool // the position of a run is the number of its first chunk, as for patches

	// The part whose turn it is uses these. They are nil for columns without strings.
	dicts     []*column.DictBuilder
	leafDicts map[shapes.Leaf]*column.DictBuilder // none of the keys is Unused
	seeded    map[int]tableSeed                   // keyed by column
	offered   map[string]distribute.SourceDict    // keyed by digest
}

// part is what the coordinator knows of a part.
type part struct {
	result *partResult
	place  []byte        // see serveCodes
	codes  [][]uint32    // the new codes of each dictionary; nil if they stay the same
	merged chan struct{} // closed when codes is set; then it is the next part's turn
}

// newParts lets n nodes write to w. The caller must call close.
func (l *Loader) newParts(ctx context.Context, w *cluster.Writer, n int, dicts []*column.DictBuilder) (*parts, error) {
	share, err := w.Share(ctx)
	if err != nil {
		return nil, err
	}
	s := &parts{loader: l, w: w, dicts: dicts, seeded: map[int]tableSeed{}, placed: make(chan struct{})}
	s.request = partRequest{codesRequest: codesRequest{Load: w.ID()}, Share: share, From: l.Runner.Node.ID(), ChunkRows: l.ChunkRows}
	for range n {
		s.all = append(s.all, &part{merged: make(chan struct{})})
	}
	s.missing.Store(int64(n))
	l.coordinated.Store(s.request.Load, s)
	return s, nil
}

func (s *parts) close() { s.loader.coordinated.Delete(s.request.Load) }

// fetch is Node.Fetch, also for this node.
func (l *Loader) fetch(ctx context.Context, node cluster.Member, kind string, request any, f func([]byte) error) error {
	if node.ID == l.Runner.Node.ID() {
		return l.handlers()[kind](ctx, cluster.Encode(request), f)
	}
	return l.Runner.Node.Fetch(ctx, node, kind, cluster.Encode(request), f)
}

// receive asks a node for a part, and adds its chunks to the table. onNote sees each note first.
func (s *parts) receive(ctx context.Context, index int, node cluster.Member, kind string, request any, onNote func(partNote) error) error {
	read, end := s.receiver(ctx, index, onNote)
	err := s.loader.fetch(ctx, node, kind, request, read)
	if err == nil {
		err = end()
	}
	if kind == kindRows {
		return s.queryError(node, err)
	}
	return s.w.PartError(node, err)
}

// receiver returns a function for the blocks of a part's response, and one to call after the last.
func (s *parts) receiver(
	ctx context.Context, index int, onNote func(partNote) error,
) (read func([]byte) error, end func() error) {
	p, chunks := s.all[index], []byte(nil)
	var result *partResult
	read = func(block []byte) (err error) {
		switch {
		case result == nil:
			var n partNote
			if err = cluster.Decode(block, &n); err == nil {
				err = onNote(n)
			}
			if result = n.Read; err != nil || result == nil {
				return err
			}
			err = s.report(ctx, index, result)
		case len(p.codes) < len(result.Dicts):
			err = s.merge(p, block)
		case chunks == nil && result.Chunks > 0:
			chunks = block
			return nil
		default:
			return cluster.ErrGarbled
		}
		if err == nil && len(p.codes) == len(result.Dicts) {
			close(p.merged)
		}
		return err
	}
	return read, func() error {
		switch {
		case result == nil || len(p.codes) < len(result.Dicts) || result.Chunks > 0 && chunks == nil:
			return cluster.ErrGarbled
		case chunks != nil:
			return s.w.Add(chunks)
		}
		return nil
	}
}

// queryError is cluster.Writer.PartError for a part that runs a query.
func (s *parts) queryError(node cluster.Member, err error) error {
	if !errors.Is(err, cluster.ErrUnavailable) && !cluster.IsDiskError(err) {
		return err // an error of the query, on whichever node it occurs
	}
	return s.w.PartError(node, err)
}

// report stores the result of a part, and waits for its turn to merge dictionaries.
func (s *parts) report(ctx context.Context, index int, result *partResult) error {
	if slices.ContainsFunc(result.runs(), func(r chunkRun) bool { return r.Chunks < 0 }) {
		return cluster.ErrGarbled
	}
	s.all[index].result = result
	if s.missing.Add(-1) == 0 {
		s.numberChunks()
		s.chooseLeaves()
		s.seedTable()
		close(s.placed)
	}
	if index == 0 {
		return receive(ctx, s.placed)
	}
	return receive(ctx, s.all[index-1].merged)
}

// numberChunks finds the first chunk of each run. The runs of a part are in order.
func (s *parts) numberChunks() {
	type ownedRun struct {
		chunkRun
		owner *part
	}
	var runs []ownedRun
	for _, p := range s.all {
		for _, r := range p.result.runs() {
			if s.numbered {
				p.place = binary.AppendUvarint(p.place, r.Position)
			} else {
				runs = append(runs, ownedRun{r, p})
			}
		}
	}
	sorting.Stable(runs, func(a, b ownedRun) int { return cmp.Compare(a.Position, b.Position) })
	first := 0
	for _, r := range runs {
		r.owner.place = binary.AppendUvarint(r.owner.place, uint64(first))
		first += r.Chunks
	}
}

// chooseLeaves gives the table the leaves that all parts with chunks have.
func (s *parts) chooseLeaves() {
	all := slices.DeleteFunc(slices.Clone(s.all), func(p *part) bool { return p.result.Chunks == 0 })
	if len(all) == 0 {
		all = s.all
	}
	var leaves []shapes.Leaf
	for _, l := range all[0].result.Leaves {
		same := func(o shapes.Leaf) bool { return used(o) == used(l) }
		if l.Col < 0 || l.Col >= len(s.dicts) || l.Path == "" ||
			slices.ContainsFunc(all, func(p *part) bool { return !slices.ContainsFunc(p.result.Leaves, same) }) {
			continue
		}
		for _, p := range all {
			at := slices.IndexFunc(p.result.Leaves, same)
			p.place, l.Unused = binary.AppendUvarint(p.place, uint64(at)), l.Unused || p.result.Leaves[at].Unused
		}
		leaves = append(leaves, l)
	}
	s.leafDicts = map[shapes.Leaf]*column.DictBuilder{}
	for i, d := range s.w.SetLeaves(leaves) {
		s.leafDicts[used(leaves[i])] = d
	}
}

// used returns l without the mark Unused, in which parts differ.
func used(l shapes.Leaf) shapes.Leaf {
	l.Unused = false
	return l
}

// serveCodes answers the node that writes a part. The first block has varints: the number of the
// first chunk of each run, and for each leaf of the table its index among those of the part. The
// codes of the strings follow, in the order in which the dictionaries came.
func (l *Loader) serveCodes(ctx context.Context, request []byte, out func([]byte) error) error {
	var q codesRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	found, ok := l.coordinated.Load(q.Load)
	if !ok || q.Index < 0 || q.Index >= len(found.(*parts).all) {
		return cluster.ErrGarbled
	}
	p := found.(*parts).all[q.Index]
	err := receive(ctx, p.merged)
	if err == nil {
		err = out(p.place)
	}
	for i := 0; err == nil && i < len(p.codes); i++ {
		block := []byte{elided}
		if p.codes[i] != nil {
			block = appendCodes(nil, p.codes[i])
		}
		err = out(block)
	}
	return err
}
