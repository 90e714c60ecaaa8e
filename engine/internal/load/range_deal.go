package load

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// rangeDeal hands out the ranges of a text. Each node gets one of the first, and then the next
// whenever it asks. So a slow node takes less. The first node is the coordinator, which has other
// work, and gets only those for which no other node waits.
type rangeDeal struct {
	text          readoptions.DealtText
	own           *sor.Input // the coordinator's file, if the nodes read the ranges themselves
	hands         []*hand
	wanted, spare chan readoptions.Part // the later ranges for the other nodes, and for the first
	dealt, spared int                   // the number of all ranges so far, and of the spare ones

	mu        sync.Mutex
	memory    *exec.Memory
	early     map[int][]byte // the tallies that wait for those of earlier ranges
	accounted int
	failed    error // the error of text.Account
}

// hand is a node that takes ranges.
type hand struct {
	node         cluster.Member
	first, later chan readoptions.Part
	sent         atomic.Pointer[readoptions.Part] // its bytes may still be on their way
}

func newRangeDeal(text readoptions.DealtText, nodes []cluster.Member, memory *exec.Memory) *rangeDeal {
	d := &rangeDeal{text: text, memory: memory, early: map[int][]byte{}}
	d.wanted, d.spare = make(chan readoptions.Part), make(chan readoptions.Part)
	later := d.spare
	for _, m := range nodes {
		d.hands = append(d.hands, &hand{node: m, first: make(chan readoptions.Part, 1), later: later})
		later = d.wanted
	}
	return d
}

func (d *rangeDeal) close() {
	for _, tally := range d.early {
		d.memory.Shrink(int64(len(tally)))
	}
}

// dealAll hands out all ranges.
func (d *rangeDeal) dealAll(ctx context.Context) error {
	for ; ; d.dealt++ {
		p, err := d.text.Next(ctx)
		if err == io.EOF {
			break
		}
		if err == nil {
			p.Number = d.dealt
			err = d.offer(ctx, p)
		}
		if err != nil {
			return err
		}
	}
	for _, h := range d.hands[min(d.dealt, len(d.hands)):] {
		close(h.first)
	}
	close(d.wanted)
	close(d.spare)
	return nil
}

// offer gives a range to a node.
func (d *rangeDeal) offer(ctx context.Context, p readoptions.Part) error {
	if p.Number < len(d.hands) {
		d.hands[p.Number].first <- p
		close(d.hands[p.Number].first)
		return nil
	}
	select {
	case d.wanted <- p:
		return nil
	default:
	}
	select {
	case d.wanted <- p:
	case d.spareIfDue() <- p:
		d.spared++
	case <-ctx.Done():
	}
	return ctx.Err()
}

// spareIfDue returns d.spare, or nil if the coordinator has its share of the work. Sending the
// ranges of a few nodes is as much work as each of these has.
func (d *rangeDeal) spareIfDue() chan readoptions.Part {
	const fedNodes = 6
	nodes := len(d.hands)
	if !d.text.InFile && d.spared*nodes*fedNodes >= d.dealt*(fedNodes-(nodes-1)) {
		return nil
	}
	return d.spare
}

// take waits for the next range of a node, which has received the one before. It returns nil after
// the last.
func (h *hand) take(ctx context.Context) (*readoptions.Part, error) {
	if p := h.sent.Swap(nil); p != nil {
		p.Release()
	}
	for _, ranges := range []chan readoptions.Part{h.first, h.later} {
		select {
		case p, ok := <-ranges:
			if ok {
				h.sent.Store(&p)
				return &p, nil
			}
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return nil, nil
}

// takeNote accounts for the ranges in their order. So a bad row ends the load only when all earlier
// ranges are known to have none.
func (d *rangeDeal) takeNote(n partNote) error {
	switch {
	case n.Read != nil && n.Read.Wider:
		return sor.ErrWider
	case n.Read != nil:
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if n.Tally == nil || n.Range < d.accounted || d.early[n.Range] != nil {
		return cluster.ErrGarbled
	}
	if err := d.memory.Grow(int64(len(n.Tally)), "the report of a load"); err != nil {
		return err
	}
	d.early[n.Range] = n.Tally
	for ; d.failed == nil && d.early[d.accounted] != nil; d.accounted++ {
		tally := d.early[d.accounted]
		delete(d.early, d.accounted)
		d.memory.Shrink(int64(len(tally)))
		d.failed = d.text.Account(tally)
	}
	if errors.As(d.failed, new(*sor.RowError)) {
		return errBadRow
	}
	return d.failed
}

// errBadRow ends the parts in place of a sor.RowError, whose position their readers would change.
var errBadRow = errors.New("the text has a bad row")

// BlockBytes is the size of the blocks in which nodes send the bytes of a file. The receiver would
// have to copy larger ones together.
const BlockBytes = 256 << 10

// serveText answers a node that asks for its next range: with a readoptions.Part and then its
// bytes, or with nothing after the last. The request names no file and no offset.
func (l *Loader) serveText(ctx context.Context, request []byte, out func([]byte) error) error {
	var q codesRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	found, ok := l.deals.Load(q.Load)
	if !ok || q.Index < 0 || q.Index >= len(found.(*rangeDeal).hands) {
		return cluster.ErrGarbled
	}
	p, err := found.(*rangeDeal).hands[q.Index].take(ctx)
	if p == nil {
		return err
	}
	if err := out(cluster.Encode(p)); err != nil {
		return err
	}
	for block := range slices.Chunk(p.Bytes, BlockBytes) {
		if err := out(block); err != nil {
			return err
		}
	}
	return nil
}

// fetchText implements readoptions.Hand.Next.
func (p *partWriter) fetchText(
	ctx context.Context, allocate func(int) ([]byte, error),
) (text readoptions.Part, err error) {
	var missing []byte
	begun, from := false, cluster.Member{ID: p.request.From}
	err = p.loader.fetch(ctx, from, kindText, p.request.codesRequest, func(block []byte) (err error) {
		switch {
		case !begun:
			begun = true
			if err = cluster.Decode(block, &text); err == nil {
				missing, err = allocate(text.Len)
			}
		case len(block) > len(missing):
			err = cluster.ErrGarbled
		default:
			missing = missing[copy(missing, block):]
		}
		return err
	})
	switch {
	case err != nil:
	case !begun:
		err = io.EOF
	case len(missing) > 0:
		err = cluster.ErrGarbled
	}
	return text, err
}
