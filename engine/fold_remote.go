package engine

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/feature"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// kindFold is the request to fold the rows of a fragment: the program, the name of the fold and its
// argument, the kinds of the columns, each prefixed by its length, then the fragment. The response
// is the length of the result, then the result in blocks.
const kindFold = "fold"

// foldRequest is such a request.
type foldRequest struct {
	program  string
	name     string
	arg      []byte
	kinds    []byte
	fragment []byte
}

func (q *foldRequest) bytes() []byte {
	var b []byte
	for _, s := range []string{q.program, q.name, string(q.arg), string(q.kinds)} {
		b = codec.AppendText(b, s)
	}
	return append(b, q.fragment...)
}

func cutFold(b []byte) (q foldRequest, err error) {
	r := codec.Reader{B: b}
	q = foldRequest{program: r.Text(), name: r.Text(), arg: r.Bytes(), kinds: r.Bytes()}
	q.fragment = r.B
	if r.Err != nil {
		return q, cluster.ErrGarbled
	}
	return q, nil
}

// runsAtData reports whether the nodes that have the chunks of a plan can fold it.
func (f *namedFolding[A, T]) runsAtData(core *statement.Core, n plan.Node) bool {
	mayBeRefused := f.name == collectSetName && cluster.AnyLacks(core.Node.Members(), feature.BuiltIns)
	return !mayBeRefused && core.Runner.Streams(n)
}

// runAtData folds a streaming plan on the nodes that have its chunks.
func (f *namedFolding[A, T]) runAtData(ctx context.Context, core *statement.Core, n plan.Node, fold *foldRunner[T], arg A) (total T, err error) {
	q := foldRequest{name: f.name, kinds: fold.kinds.Bytes()}
	if q.program, err = function.Program(); err != nil {
		return total, err
	}
	if q.arg, err = encodeValue(arg); err != nil {
		return total, fmt.Errorf("fold %s: encode the argument: %w", f.name, err)
	}
	results, err := distribute.AtData(ctx, core.Runner, n, func(ctx context.Context, o exec.Options) (T, error) {
		return fold.rows(ctx, n, o)
	}, func(ctx context.Context, node cluster.Member, fragment []byte) (T, error) {
		q := q
		q.fragment = fragment
		return fold.fetch(ctx, core, node, q)
	})
	if err != nil {
		return total, err
	}
	return fold.join(results)
}

// fetch asks a node to fold its chunks.
func (f *foldRunner[T]) fetch(ctx context.Context, core *statement.Core, node cluster.Member, q foldRequest) (result T, err error) {
	in := foldReader{memory: exec.MemoryOf(ctx, core.Memory)}
	defer in.release()
	err = core.Node.Fetch(ctx, node, kindFold, q.bytes(), in.read)
	if err == nil {
		err = in.end()
	}
	if err != nil {
		return result, err
	}
	if result, err = f.decode(in.b); err != nil {
		return result, fmt.Errorf("%s: decode the result of node %s: %w", f.in, node, err)
	}
	return result, nil
}

// foldRequested answers another node.
func foldRequested(ctx context.Context, core *statement.Core, request []byte, out func([]byte) error) error {
	q, err := cutFold(request)
	if err != nil {
		return err
	}
	if q.name != collectSetName {
		if err := function.SameProgram(q.program); err != nil {
			return err
		}
	}
	f, ok := folds.Lookup(q.name)
	if !ok {
		return fmt.Errorf("fold %q: %w", q.name, function.ErrUnknown)
	}
	n, o, release, err := core.Runner.Open(ctx, q.fragment)
	if err != nil {
		return err
	}
	defer release()
	result, err := f.serve(ctx, q.arg, sqltype.OfBytes(q.kinds), n, o)
	if err != nil {
		return err
	}
	return writeFold(result, out)
}

// serve implements namedFold.
func (f *namedFolding[A, T]) serve(ctx context.Context, arg []byte, kinds sqltype.Kinds, n plan.Node, o exec.Options) ([]byte, error) {
	a, err := decodeValue[A](arg)
	if err != nil {
		return nil, fmt.Errorf("fold %s: decode the argument: %w", f.name, err)
	}
	fold, err := f.of(a, kinds)
	if err != nil {
		return nil, err
	}
	result, err := fold.rows(ctx, n, o)
	if err != nil {
		return nil, err
	}
	b, err := fold.encode(result)
	if err != nil {
		return nil, fmt.Errorf("fold %s: encode the result: %w", f.name, err)
	}
	return b, nil
}

// foldBlock is how many bytes of a result go in a block.
const foldBlock = 1 << 20

// writeFold writes a result to out.
func writeFold(result []byte, out func([]byte) error) error {
	if err := out(binary.AppendUvarint(nil, uint64(len(result)))); err != nil {
		return err
	}
	for b := range slices.Chunk(result, foldBlock) {
		if err := out(b); err != nil {
			return err
		}
	}
	return nil
}

// foldReader receives a result.
type foldReader struct {
	memory *exec.Memory
	begun  bool
	size   uint64
	b      []byte
	held   int64
}

func (r *foldReader) read(block []byte) error {
	if !r.begun {
		n, w := binary.Uvarint(block)
		if w <= 0 || w < len(block) || n > math.MaxInt64 {
			return cluster.ErrGarbled
		}
		r.begun, r.size = true, n
		return nil
	}
	if len(block) == 0 || uint64(len(block)) > r.size-uint64(len(r.b)) {
		return cluster.ErrGarbled
	}
	if err := r.memory.Grow(int64(len(block)), "the result of a fold"); err != nil {
		return err
	}
	r.held += int64(len(block))
	r.b = append(r.b, block...)
	return nil
}

// end reports whether the result is complete.
func (r *foldReader) end() error {
	if !r.begun || uint64(len(r.b)) != r.size {
		return cluster.ErrGarbled
	}
	return nil
}

func (r *foldReader) release() { r.memory.Shrink(r.held) }
