package distribute

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// output has blocks of rows in partitions: in memory, or in a temporary file if memory is short.
// Any number of goroutines may use it.
type output struct {
	memory *exec.Memory
	held   *atomic.Int64 // bytes of all outputs of the node
	space  *spool.Space  // may be nil
	toDisk bool          // tests spill even if there is memory

	mu     sync.Mutex
	parts  [][]*block
	rows   []int64 // the count of each partition
	bytes  int64
	file   *tempfile.File
	closed bool
}

// block is a block of a batchWriter.
type block struct {
	data []byte // nil if it is in the file, or has been freed
	at   int64
	size int // 0 after it has been taken
}

const outputRows = "the rows between two stages" // out-of-memory errors show this

// errGone means that a node no longer has the output of a stage.
var errGone = fmt.Errorf("%w: the output of a stage is gone", cluster.ErrUnavailable)

func (r *Runner) newOutput(o exec.Options, parts int) *output {
	return &output{memory: o.Memory, held: o.Memory.Staged(), space: o.Space, toDisk: o.Trial.Spill > 0,
		parts: make([][]*block, parts), rows: make([]int64, parts)}
}

// add adds a block to a partition, and keeps it.
func (o *output) add(part int, data []byte) (*block, error) {
	b := &block{data: data, size: len(data)}
	var refusal error = &exec.ErrMemory{What: outputRows}
	if o.space == nil {
		refusal = o.memory.Grow(int64(b.size), outputRows)
	} else if !o.toDisk { // outputs cannot give memory back, so they leave a third to the operators
		refusal = o.memory.GrowLeaving(int64(b.size), o.held.Load()/2, outputRows)
	}
	if refusal == nil {
		o.held.Add(int64(b.size))
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if refusal != nil {
		if err := o.spill(b, refusal); err != nil {
			return nil, err
		}
	}
	if o.closed {
		o.free(b)
		return nil, errGone
	}
	o.parts[part], o.rows[part], o.bytes = append(o.parts[part], b), o.rows[part]+rowsIn(data), o.bytes+int64(b.size)
	return b, nil
}

// spill moves a block, for which there is no memory, to the file.
func (o *output) spill(b *block, refusal error) (err error) {
	var full *exec.ErrMemory
	if o.space == nil || o.closed || !errors.As(refusal, &full) {
		return refusal
	}
	if o.file == nil {
		o.file, err = o.space.CreateTemp()
	}
	if err == nil {
		b.at, err = o.file.Append(b.data)
	}
	b.data = nil
	if err != nil {
		full.Disk = err.Error()
		return full
	}
	return nil
}

// spilled returns the bytes in the file.
func (o *output) spilled() int64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.file == nil {
		return 0
	}
	return o.file.Size()
}

// blocks returns the blocks of a partition, or of all if part is allParts.
func (o *output) blocks(part int) (all []*block) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i, blocks := range o.parts {
		if part == allParts || part == i {
			all = append(all, blocks...)
		}
	}
	return all
}

const allParts = -1

// size returns the bytes of a partition, or of all.
func (o *output) size(part int) (bytes int) {
	blocks := o.blocks(part)
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, b := range blocks {
		bytes += b.size
	}
	return bytes
}

// read returns the bytes of a block, and whether they are in memory anyway. take frees the block.
func (o *output) read(b *block, take bool) (data []byte, cached bool, err error) {
	o.mu.Lock()
	data, file, at, size, gone := b.data, o.file, b.at, b.size, o.closed || b.size == 0
	if take {
		o.free(b)
		b.size = 0
	}
	o.mu.Unlock()
	if gone {
		return nil, false, errGone
	}
	if data != nil {
		return data, true, nil
	}
	data = make([]byte, size)
	if _, err := file.ReadAt(data, at); err != nil {
		return nil, false, fmt.Errorf("%w: %w", errGone, err)
	}
	return data, false, nil
}

func (o *output) free(b *block) {
	o.memory.Shrink(int64(len(b.data)))
	o.held.Add(-int64(len(b.data)))
	b.data = nil
}

// send passes the blocks of a partition, or of all, to out. take frees each after that.
func (o *output) send(part int, take bool, out func([]byte) error) error {
	for _, b := range o.blocks(part) {
		data, _, err := o.read(b, take)
		if err == nil {
			err = out(data)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// close frees all blocks. o may be nil, or closed already.
func (o *output) close() {
	if o == nil {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, blocks := range o.parts {
		for _, b := range blocks {
			o.free(b)
		}
	}
	if o.file != nil && !o.closed {
		_ = o.file.Close() // nothing in it is needed any more
	}
	o.closed = true
}

// outputs has the outputs that other nodes may pull from this one, by their ids.
type outputs struct{ sync.Map }

func (all *outputs) find(id string) (*output, error) {
	if o, ok := all.Load(id); ok {
		return o.(*output), nil
	}
	return nil, errGone
}

// kindPull is the request for blocks of an output. It is a pullRequest.
const kindPull = "pull"

type pullRequest struct {
	Output string
	Part   int  // a partition, or allParts
	Take   bool // nobody else needs the blocks
	Packed bool `json:",omitempty"` // they may be of kind blockPacked
}

func (r *Runner) pullRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	var q pullRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	o, err := r.outputs.find(q.Output)
	if err != nil {
		return err
	}
	return o.send(q.Part, q.Take, packing(ctx, q.Packed, out))
}
