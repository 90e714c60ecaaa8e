package load

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// partWriter is the worker's side of parts. It holds chunks in memory or scratch space until it
// knows their numbers and the codes of their strings.
type partWriter struct {
	*cluster.Part
	loader  *Loader
	request partRequest
	kept    cluster.Scratch
	memory  *exec.Memory // the budget for chunks that wait outside kept; nil if none may

	mu     sync.Mutex
	chunks int
	bytes  int64                   // the size of all chunks
	held   map[int][]*column.Array // the chunks that memory counts
	plain  map[int]bool            // the latest chunk has plain strings, by column
	used   map[int][]bool          // the codes of a seeded dictionary that rows have, by column
}

// newPartWriter begins a part. The caller must call close.
func (l *Loader) newPartWriter(ctx context.Context, q partRequest) (*partWriter, error) {
	part, err := l.Runner.Node.Part(ctx, q.Share)
	if err != nil {
		return nil, err
	}
	return &partWriter{Part: part, loader: l, request: q, kept: l.Runner.Node.Scratch(), held: map[int][]*column.Array{}, plain: map[int]bool{}}, nil
}

// close adds its error to *err.
func (p *partWriter) close(err *error) {
	p.Abort()
	for _, arrays := range p.held {
		p.memory.Shrink(sizeOf(arrays))
	}
	*err = errors.Join(*err, p.kept.Close())
}

// add holds a chunk. Several goroutines may call it.
func (p *partWriter) add(seq int, arrays []*column.Array) error {
	p.mu.Lock()
	for col, a := range arrays {
		p.plain[col] = len(a.Data) > 0 // Data holds strings or UUIDs
	}
	p.noteUsed(arrays)
	p.chunks, p.bytes = p.chunks+1, p.bytes+sizeOf(arrays)
	var refusal error
	onDisk := p.loader.Dir != ""
	holds := p.memory != nil && (!onDisk || p.bytes <= p.memory.Limit()/8 && p.loader.Runner.Trial.Spill == 0)
	if holds {
		if refusal = p.loader.growTable(p.memory, sizeOf(arrays)); refusal == nil {
			p.held[seq] = arrays
		}
	}
	p.mu.Unlock()
	if !holds || refusal != nil && onDisk {
		return p.kept.Add(seq, arrays)
	}
	return refusal
}

// take returns a chunk and forgets it. Several goroutines may call it.
func (p *partWriter) take(seq int, dicts []*column.Dict) ([]*column.Array, error) {
	p.mu.Lock()
	arrays := p.held[seq]
	delete(p.held, seq)
	p.mu.Unlock()
	if arrays == nil {
		return p.kept.Chunk(seq, dicts)
	}
	p.memory.Shrink(sizeOf(arrays))
	for col, a := range arrays {
		if a.Layout >= column.Code8 && a.Layout <= column.Code32 {
			a.Dict = dicts[col]
		}
	}
	return arrays, nil
}

func sizeOf(arrays []*column.Array) (bytes int64) {
	for _, a := range arrays {
		bytes += a.Size()
	}
	return bytes
}

// largeDict is the number of strings above which a dictionary must pay for its merging.
const largeDict = 1 << 16

// finish reports the chunks to the coordinator, and writes them to the table. dicts are those of
// the fields and of the leaves. A large one is dropped if it has given up, or its strings hardly
// repeat: it would cost the coordinator and every node time, and serve few rows.
func (p *partWriter) finish(ctx context.Context, result *partResult, fields []column.Field, dicts []*column.Dict, out func([]byte) error) error {
	result.Chunks, result.Unused = p.chunks, p.unusedCodes()
	codes := make([][]uint32, len(dicts))
	for col, d := range dicts {
		switch {
		case d == nil:
		case d.Len() > largeDict && (p.plain[col] || int64(d.Len()) > result.Rows*3/4):
			codes[col] = slices.Repeat([]uint32{column.NoCode}, d.Len())
		default:
			result.Dicts = append(result.Dicts, col)
		}
	}
	err := out(cluster.Encode(partNote{Read: result}))
	for i := 0; err == nil && i < len(result.Dicts); i++ {
		b := []byte{elided}
		if col := result.Dicts[i]; result.Seeds[col] == "" {
			b, err = dicts[col].AppendUnranked(nil)
		}
		if err == nil {
			err = out(b)
		}
	}
	var numbers, leaves []int
	if err == nil && result.Chunks > 0 {
		numbers, leaves, err = p.fetchCodes(ctx, result, dicts, codes)
	}
	if err != nil {
		return err
	}
	stored := slices.Clone(fields)
	for _, l := range leaves {
		stored = append(stored, result.Leaves[l].Field(fields))
	}
	g, gctx := task.WithContext(ctx)
	g.SetLimit(p.loader.Runner.ThreadsFor(ctx))
	for seq, number := range numbers {
		g.Go(func() error {
			if err := gctx.Err(); err != nil {
				return err
			}
			all, err := p.take(seq, dicts)
			if err != nil {
				return err
			}
			arrays := make([]*column.Array, len(stored))
			for i := range arrays {
				col := i
				if i >= len(fields) {
					col = len(fields) + leaves[i-len(fields)]
				}
				arrays[i] = recode(all[col], codes[col])
				if arrays[i], err = withOtherLeaves(arrays[i], col, result.Leaves, leaves, all[len(fields):]); err != nil {
					return err
				}
			}
			return p.Write(gctx, number, arrays)
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	chunks, err := p.Finish(ctx, stored)
	if err != nil || result.Chunks == 0 {
		return err
	}
	return out(chunks)
}

// withOtherLeaves returns the array of a column with those of its leaves as children that the table
// does not get. own are the leaves of the part, which have these arrays, and chosen has indexes of
// them.
func withOtherLeaves(a *column.Array, col int, own []shapes.Leaf, chosen []int, arrays []*column.Array) (*column.Array, error) {
	if !a.Layout.IsNested() {
		return a, nil
	}
	return shapes.JoinLeaves(a, func(path string) (*column.Array, error) {
		i := slices.IndexFunc(own, func(l shapes.Leaf) bool { return l.Col == col && l.Path == path })
		if i < 0 || slices.Contains(chosen, i) {
			return nil, nil
		}
		return shapes.Compact(arrays[i], own[i].Type.Of), nil
	})
}

// fetchCodes waits for all parts. It returns the number of each chunk, and which of its leaves the
// table has. It sets the codes for the dictionaries that were sent, unless they stay the same.
func (p *partWriter) fetchCodes(ctx context.Context, result *partResult, dicts []*column.Dict, codes [][]uint32) (numbers, leaves []int, err error) {
	got := -1 // number of columns received; -1 before the numbers
	err = p.loader.fetch(ctx, cluster.Member{ID: p.request.From}, kindCodes, p.request.codesRequest, func(block []byte) (err error) {
		switch {
		case got < 0:
			in := codec.Reader{B: block}
			for _, r := range result.runs() {
				first := in.Count(math.MaxInt32)
				for i := range r.Chunks {
					numbers = append(numbers, first+i)
				}
			}
			for in.Err == nil && len(in.B) > 0 && len(leaves) < len(result.Leaves) {
				leaves = append(leaves, in.Count(len(result.Leaves)-1))
			}
			if in.End() != nil {
				err = cluster.ErrGarbled
			}
		case got < len(result.Dicts):
			col := result.Dicts[got]
			if result.Seeds[col] == "" || !isElided(block) {
				codes[col], err = readCodes(block, dicts[col].Len())
			}
		default:
			err = cluster.ErrGarbled
		}
		got++
		return err
	})
	if err == nil && got < len(result.Dicts) {
		err = cluster.ErrGarbled
	}
	return numbers, leaves, err
}
