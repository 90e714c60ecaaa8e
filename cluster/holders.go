package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/task"
)

// Holders returns the live nodes that have each chunk: first this node, then the homes of the
// chunk, then others. Nodes that cannot be reached are left out.
func (t *Table) Holders(ctx context.Context) ([][]Member, error) { return t.askHolders(ctx, false) }

func (t *Table) askHolders(ctx context.Context, skipsSilent bool) ([][]Member, error) {
	n := t.stored.node
	var ids []string
	for _, p := range t.pieces() {
		ids = append(ids, p.ID())
	}
	members, asked := n.Members(), time.Now()
	have := make([][]byte, len(members))
	var g task.Group
	for i, m := range members {
		g.Go(func() (err error) {
			if m.ID != n.id {
				have[i], err = n.askChunks(ctx, m.ID, strings.Join(ids, idSeparator), skipsSilent)
			}
			if errors.Is(err, ErrUnavailable) || errors.Is(err, ErrClosed) || errors.Is(err, ErrCorrupt) {
				return nil
			}
			return atNode(m.ID, err)
		})
	}
	if err := g.Wait(); err != nil {
		return nil, failTable("find", t.name, err)
	}
	answers := make([]codec.Reader, len(members))
	for i := range answers {
		answers[i].B = have[i]
	}
	var byPiece [][][]Member
	for _, p := range t.pieces() {
		bits := map[string]chunkBits{}
		for i, m := range members {
			bits[m.ID] = answers[i].Bytes()
			if m.ID == n.id {
				bits[m.ID] = bitsOf(p.content)
			}
		}
		known := &knownHolders{asked, p.holders(members, bits)}
		p.stored.holders.Store(known)
		byPiece = append(byPiece, known.byChunk)
	}
	return t.byChunk(byPiece), nil
}

// knownHolders is the last result of Holders for a piece.
type knownHolders struct {
	asked   time.Time
	byChunk [][]Member
}

// fewRows are not worth a request to another node.
const fewRows = 4096

// RecentHolders is Holders without asking other nodes. It uses what they have said since a time
// about any version of the table, and takes small new pieces that are here to be only here. It
// returns nil if that leaves a chunk without a holder. The caller must not change the result.
func (t *Table) RecentHolders(since time.Time) [][]Member {
	var byPiece [][][]Member
	here := [][]Member{{t.stored.node.Self()}}
	for _, p := range t.pieces() {
		if known := p.stored.holders.Load(); known != nil && !known.asked.Before(since) {
			byPiece = append(byPiece, known.byChunk)
		} else if p.Chunks() == 1 && p.Has(0) && p.Rows() < fewRows {
			byPiece = append(byPiece, here)
		} else {
			return nil
		}
	}
	holders := t.byChunk(byPiece)
	if slices.ContainsFunc(holders, func(m []Member) bool { return m == nil }) {
		return nil
	}
	return holders
}

// byChunk returns the holders of the chunks of t, given those of its pieces.
func (t *Table) byChunk(byPiece [][][]Member) [][]Member {
	if t.version == nil {
		return byPiece[0]
	}
	holders := make([][]Member, t.Chunks())
	for i, c := range t.version.chunks {
		holders[i] = byPiece[c.piece][c.index]
	}
	return holders
}

// holders returns the members that have each chunk of a piece, by their answers.
func (t *Table) holders(members []Member, have map[string]chunkBits) [][]Member {
	n := t.stored.node
	holders := make([][]Member, t.Chunks())
	for c := range holders {
		for _, m := range n.preferenceList(t.ID(), t.content.manifest.Chunks[c], members) {
			switch {
			case !have[m.ID].has(c):
			case m.ID == n.id:
				holders[c] = append([]Member{m}, holders[c]...)
			default:
				holders[c] = append(holders[c], m)
			}
		}
	}
	return holders
}

// preferenceList returns the members, with the homes of a chunk first.
func (n *Node) preferenceList(id string, chunk int, members []Member) []Member {
	homes := n.placementOfID(id, members).homes(chunk)
	for _, m := range rank(members, chunkHash(id, chunk)) {
		if !slices.ContainsFunc(homes, func(h Member) bool { return h.ID == m.ID }) {
			homes = append(homes, m)
		}
	}
	return homes
}
