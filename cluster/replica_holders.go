package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/task"
)

// Holders returns the live nodes that have each chunk: first this node, then the homes of the
// chunk, then others. Nodes that cannot be reached are left out.
func (t *Table) Holders(ctx context.Context) ([][]Member, error) {
	holders, err := t.askHolders(ctx, false)
	holders = slices.Clone(holders) // the caller may change them
	for c := range holders {
		holders[c] = slices.Clone(holders[c])
	}
	return holders, err
}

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
	var byPiece []*chunkHolders
	for _, p := range t.pieces() {
		known := &knownHolders{asked: asked, members: members, placed: n.placementOfID(p.ID(), members)}
		for i, m := range members {
			bits := chunkBits(slices.Clone(answers[i].Bytes()))
			if m.ID == n.id {
				bits = bitsOf(p.content)
			}
			known.have = append(known.have, bits)
		}
		if last := p.stored.holders.Load(); last != nil && last.agreesWith(known) {
			known.chunkHolders = last.chunkHolders
		} else {
			known.chunkHolders = p.holders(known)
		}
		p.stored.holders.Store(known)
		byPiece = append(byPiece, known.chunkHolders)
	}
	return t.joinHolders(byPiece).byChunk, nil
}

// chunkHolders has the holders of the chunks of a piece or a version. It never changes.
type chunkHolders struct {
	byChunk  [][]Member
	complete bool // each chunk has one
}

func newChunkHolders(byChunk [][]Member) *chunkHolders {
	return &chunkHolders{byChunk, !slices.ContainsFunc(byChunk, func(m []Member) bool { return m == nil })}
}

// knownHolders is the last result of Holders for a piece, and what it follows from.
type knownHolders struct {
	*chunkHolders
	asked   time.Time
	members []Member
	have    []chunkBits // the answer of each member
	placed  *placement
}

func (k *knownHolders) agreesWith(o *knownHolders) bool {
	sameHomes := k.placed.copies == o.placed.copies && slices.Equal(k.members, o.members)
	return sameHomes && slices.EqualFunc(k.have, o.have, slices.Equal)
}

// versionHolders is the last result of joinHolders for a version, and what it follows from.
type versionHolders struct {
	*chunkHolders
	byPiece []*chunkHolders
	self    Member
}

// fewRows are not worth a request to another node.
const fewRows = 4096

// RecentHolders is Holders without asking other nodes. It uses what they have said since a time
// about any version of the table, and takes small new pieces that are here to be only here. It
// returns nil if that leaves a chunk without a holder. The caller must not change the result.
func (t *Table) RecentHolders(since time.Time) [][]Member {
	var byPiece []*chunkHolders
	for _, p := range t.pieces() {
		if known := p.stored.holders.Load(); known != nil && !known.asked.Before(since) {
			byPiece = append(byPiece, known.chunkHolders)
		} else if p.Chunks() == 1 && p.Has(0) && p.Rows() < fewRows {
			byPiece = append(byPiece, nil)
		} else {
			return nil
		}
	}
	if all := t.joinHolders(byPiece); all.complete {
		return all.byChunk
	}
	return nil
}

// joinHolders returns the holders of the chunks of t, given those of its pieces. Nil stands for a
// piece whose only chunk is here.
func (t *Table) joinHolders(byPiece []*chunkHolders) *chunkHolders {
	g, self := t.version, t.stored.node.Self()
	here := newChunkHolders([][]Member{{self}})
	if g == nil {
		return cmp.Or(byPiece[0], here)
	}
	if last := g.holders.Load(); last != nil && last.self == self && slices.Equal(last.byPiece, byPiece) {
		return last.chunkHolders
	}
	byChunk := make([][]Member, len(g.chunks))
	for i, c := range g.chunks {
		byChunk[i] = cmp.Or(byPiece[c.piece], here).byChunk[c.index]
	}
	all := newChunkHolders(byChunk)
	g.holders.Store(&versionHolders{all, byPiece, self})
	return all
}

// holders returns the members that have each chunk of a piece, by their answers.
func (t *Table) holders(known *knownHolders) *chunkHolders {
	n, have := t.stored.node, map[string]chunkBits{}
	for i, m := range known.members {
		have[m.ID] = known.have[i]
	}
	byChunk := make([][]Member, t.Chunks())
	for c, number := range t.content.manifest.Chunks {
		replicas := 0
		for _, bits := range known.have {
			if bits.has(c) {
				replicas++
			}
		}
		if replicas == 0 {
			continue
		}
		lacks := func(m Member) bool { return !have[m.ID].has(c) }
		nodes := slices.DeleteFunc(known.placed.homes(number), lacks)
		if len(nodes) < replicas { // ranking all members is slow
			nodes = slices.DeleteFunc(n.preferenceList(t.ID(), number, known.members), lacks)
		}
		for i := slices.IndexFunc(nodes, func(m Member) bool { return m.ID == n.id }); i > 0; i-- {
			nodes[i-1], nodes[i] = nodes[i], nodes[i-1]
		}
		byChunk[c] = slices.Clip(nodes)
	}
	return newChunkHolders(byChunk)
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
