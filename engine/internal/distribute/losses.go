package distribute

import (
	"cmp"
	"context"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/codec"
)

// A request with fragment.Marks asks for the losses of its fragment. They follow the last block of
// rows, so they count only if the rows do.

// kindMarkedFragment is kindFragment preceded by a fragmentHeader. It is the usual request, because
// the header has the ticket of the statement.
const kindMarkedFragment = "marked fragment"

type fragmentHeader struct {
	fragment.Marks
	Quota    exec.Quota `json:",omitzero"`
	NoLosses bool       `json:",omitempty"`
}

// blockLosses is the kind of the block that has a []loss.Loss.
const blockLosses = 'l'

func (r *Runner) markedFragmentRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	in, header := codec.Reader{B: request}, new(fragmentHeader)
	if err := cluster.Decode(in.Bytes(), header); err != nil {
		return err
	}
	ctx, end := r.JoinJob(ctx, header.Quota)
	defer end()
	ctx, marks := r.within(ctx, header.Quota), &header.Marks
	if header.NoLosses {
		marks = nil
	}
	return counting(ctx, marks, out, func(ctx context.Context) error { return r.runFragment(ctx, in.B, marks, out) })
}

// fetchFragment lets a node run a fragment. request is that of kindFragment.
func (r *Runner) fetchFragment(ctx context.Context, node cluster.Member, request []byte, marks *fragment.Marks, out func([]byte) error) error {
	quota := exec.MemoryOf(ctx, nil).Quota()
	if marks != nil || quota != (exec.Quota{}) {
		header := fragmentHeader{*cmp.Or(marks, &fragment.Marks{}), quota, marks == nil}
		marked := append(codec.AppendText(nil, string(cluster.Encode(header))), request...)
		return r.Node.Fetch(ctx, node, kindMarkedFragment, marked, out)
	}
	return r.Node.Fetch(ctx, node, kindFragment, request, out)
}

// counting calls answer, and then writes its conversion losses to out. Without marks, it counts
// nothing.
func counting(ctx context.Context, marks *fragment.Marks, out func([]byte) error, answer func(context.Context) error) error {
	if marks == nil {
		return answer(loss.With(ctx, nil))
	}
	losses := new(loss.Tally)
	if err := answer(loss.With(ctx, losses)); err != nil {
		return err
	}
	return out(lossBlock(losses.Take()))
}

func lossBlock(losses []loss.Loss) []byte {
	return withTail(cluster.Encode(losses), []byte{blockLosses})
}
