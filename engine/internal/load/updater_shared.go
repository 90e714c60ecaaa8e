package load

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/internal/system/task"
)

// kindUpdate is an updateRequest. The response has sections, between which comes a sectionEnd:
//
//  1. an updateNote, the rows that the node has updated, and those that its Updater has moved;
//  2. the response of a part, for the appended rows;
//  3. the same for the patches, if the request has some.
const kindUpdate = "update"

var sectionEnd = []byte{elided + 1}

// updateRequest asks a node to apply its share of the rows of an UPDATE.
type updateRequest struct {
	rowsRequest
	Table     string        // the id of the version that the ids of the rows refer to
	Unchanged []int         // see Writer.Unchanged
	Patch     *patchRequest // nil if the rows have all columns
}

// patchRequest describes the coordinator's Updater.
type patchRequest struct {
	Part    partRequest
	Columns []int
	Share   float64
}

type updateNote struct {
	Repeated bool             `json:",omitempty"` // an id has come twice, and nothing follows
	OddTimes map[int][]string `json:",omitempty"` // see patchWriter; it has all patched chunks
}

// ErrChangedTwice says that the query of a SharedUpdate has an id in several rows.
var ErrChangedTwice = errors.New("a row would be changed twice")

// SharedUpdate is a distribute.Consumer for the query of an UPDATE, whose rows have new values and
// then an id. Each node applies its share with an Updater and a Writer of its own. Afterwards the
// fields are as if they had got all rows, and the caller commits them.
type SharedUpdate struct {
	Table   *cluster.Table
	Matched *cluster.RowSet // gets the ids
	Writer  *Writer         // appends to Table, and has no rows yet
	Updater *Updater        // nil if the rows have all columns, and go to the Writer
}

// ChunkRows implements distribute.Consumer.
func (s *SharedUpdate) ChunkRows() int { return s.Writer.ChunkRows() }

// ByChunk implements distribute.ChunkConsumer.
func (s *SharedUpdate) ByChunk() bool { return s.Updater != nil }

// Members implements distribute.Consumer.
func (s *SharedUpdate) Members() []cluster.Member {
	members := s.Writer.Members()
	if s.Updater == nil {
		return members
	}
	patching := s.Updater.patch.w.Members()
	return slices.DeleteFunc(members, func(m cluster.Member) bool {
		return !slices.ContainsFunc(patching, func(o cluster.Member) bool { return o.ID == m.ID })
	})
}

// Restart implements distribute.Consumer.
func (s *SharedUpdate) Restart(ctx context.Context) error {
	*s.Matched = cluster.RowSet{}
	u := s.Updater
	if err := s.Writer.Restart(ctx); err != nil || u == nil {
		return err
	}
	*u = *newUpdater(u.patch.w, u.table, u.cols, u.share, u.moved)
	return u.patch.w.Restart(ctx)
}

// Consume implements distribute.Consumer.
func (s *SharedUpdate) Consume(ctx context.Context, shares []distribute.Share, dicts []distribute.SourceDict) error {
	t, u := s.Writer, s.Updater
	rows, err := t.loader.newParts(ctx, t.w, len(shares), t.dicts)
	if err != nil {
		return err
	}
	defer rows.close()
	pieces := []*parts{rows}
	if u != nil {
		patches, err := t.loader.newParts(ctx, u.patch.w, len(shares), u.patch.dicts)
		if err != nil {
			return err
		}
		defer patches.close()
		patches.numbered, pieces = true, append(pieces, patches)
	}
	q := updateRequest{rowsRequest: t.rowsRequest(rows, shares, dicts), Table: s.Table.ID()}
	q.Unchanged = t.conformer.Unchanged()
	replies := make([]updateReply, len(shares))
	g, gctx := task.WithContext(ctx)
	for i, share := range shares {
		q := q
		q.Index, q.Rows, q.Expected = i, share.Request, share.Rows
		if u != nil {
			q.Patch = &patchRequest{pieces[1].request, u.cols, u.share}
			q.Patch.Part.Index = i
		}
		g.Go(func() error { return rows.queryError(share.Node, replies[i].fetch(gctx, share.Node, q, pieces)) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	for _, r := range replies {
		if err := s.add(r); err != nil {
			return err
		}
	}
	return t.addParts(ctx, rows)
}

// add notes which rows a node has updated, and how.
func (s *SharedUpdate) add(r updateReply) error {
	repeated, err := s.Matched.AddEncoded(s.Table, r.matched)
	u := s.Updater
	if repeated {
		return ErrChangedTwice
	} else if err != nil || u == nil {
		return err
	}
	for chunk, odd := range r.note.OddTimes {
		if chunk < 0 || chunk >= len(u.chunks) || len(odd) != len(u.cols) {
			return cluster.ErrGarbled
		}
		u.chunks[chunk].patched, u.patch.oddTimes[chunk] = true, odd
	}
	if repeated, err = u.Deleted.AddEncoded(s.Table, r.moved); repeated {
		return cluster.ErrGarbled
	}
	return err
}

// updateReply is the first section of a response.
type updateReply struct {
	note           *updateNote
	matched, moved []byte
}

// fetch sends a request, and adds the node's part to each of the pieces.
func (r *updateReply) fetch(ctx context.Context, node cluster.Member, q updateRequest, pieces []*parts) error {
	read, end := r.read, func() error { return nil }
	err := pieces[0].loader.fetch(ctx, node, kindUpdate, q, func(block []byte) error {
		if !bytes.Equal(block, sectionEnd) {
			return read(block)
		} else if err := end(); err != nil || len(pieces) == 0 {
			return cmp.Or(err, cluster.ErrGarbled)
		}
		read, end = pieces[0].receiver(ctx, q.Index, func(partNote) error { return nil })
		pieces = pieces[1:]
		return nil
	})
	switch {
	case err != nil:
		return err
	case r.note != nil && r.note.Repeated:
		return ErrChangedTwice
	case r.moved == nil || len(pieces) > 0:
		return cluster.ErrGarbled
	}
	return end()
}

func (r *updateReply) read(block []byte) error {
	switch {
	case r.note == nil:
		r.note = new(updateNote)
		return cluster.Decode(block, r.note)
	case r.matched == nil:
		r.matched = block
	case r.moved == nil:
		r.moved = block
	default:
		return cluster.ErrGarbled
	}
	return nil
}
