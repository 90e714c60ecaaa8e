package cluster

import (
	"context"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// The address of a row is its position in its piece, deleted rows included, plus a base that comes
// from the hash of the piece's id. Unlike a row id, it survives changes of other rows. Once a row
// is rewritten, its former address finds nothing, where a plain position would find another row.

// addressBases is the number of bases. It leaves half of the 48 bits for the rows after the last.
const addressBases = 1 << 47

var _ contract.AddressTable = (*Table)(nil)

// WithAddresses returns t with a last INT column that has the address of each row. It is valid as
// long as t. If the transaction of ctx has locked t, and t is not the target of its change, the
// rows keep their addresses until that transaction changes them or ends.
func (t *Table) WithAddresses(ctx context.Context) (contract.Table, error) {
	g := t.asVersion()
	a := &addressedTable{Table: t, version: g, firsts: g.firstAddresses()}
	a.fields = append(slices.Clip(t.Fields()), column.Field{Name: "ctid", Type: column.Int})
	if tx := t.stored.node.txOf(ctx); tx != nil && !t.hasRowIDs() && tx.isExclusive(t.name) {
		return a, tx.pin(ctx, t)
	}
	return a, nil
}

// pin keeps the pieces of a locked table from being merged for tx. It adopts the segments, because
// their compaction takes no lock.
func (tx *Tx) pin(ctx context.Context, t *Table) error {
	tx.mu.Lock()
	if tx.pinned == nil {
		tx.pinned = map[string]bool{}
	}
	for _, p := range t.pieces() {
		tx.pinned[p.stored.id] = true
	}
	tx.mu.Unlock()
	return tx.edit(ctx, t.name, false, func(*Table, *storage.TableState) error { return nil })
}

func (tx *Tx) isPinned(piece string) bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.pinned[piece]
}

// firstAddresses returns the address of the first stored row of each chunk of each piece.
func (g *tableVersion) firstAddresses() [][]int64 {
	type span struct{ lo, hi int64 }
	var taken []span
	firsts := make([][]int64, len(g.pieces))
	for i, p := range g.pieces {
		if g.isPatch(i) {
			continue
		}
		var own span
		for seed := uint64(0); ; seed++ { // the older piece keeps its addresses
			own.lo = int64(xxh3.HashStringSeed(p.stored.id, seed) % addressBases)
			own.hi = own.lo + p.Rows()
			if !slices.ContainsFunc(taken, func(s span) bool { return s.lo < own.hi && own.lo < s.hi }) {
				break
			}
		}
		taken = append(taken, own)
		for chunk := range p.Chunks() {
			firsts[i] = append(firsts[i], own.lo)
			own.lo += int64(p.ChunkRows(chunk))
		}
	}
	return firsts
}

// addressedTable is a result of Table.WithAddresses. Only this node can scan it.
type addressedTable struct {
	contract.Table
	version *tableVersion
	fields  []column.Field
	firsts  [][]int64
}

func (t *addressedTable) Fields() []column.Field { return t.fields }

func (t *addressedTable) Traits() contract.Traits {
	traits := t.Table.Traits()
	traits.ID, traits.Summaries = "", nil
	return traits
}

func (t *addressedTable) ChunkStats(chunk, col int) column.Stats {
	if col < len(t.fields)-1 {
		return t.Table.ChunkStats(chunk, col)
	}
	c, live := t.version.chunks[chunk], t.ChunkRows(chunk)
	first := t.firsts[c.piece][c.index]
	s := rowIDStats(first, first+int64(live+c.deleted.Len())-1, live)
	s.Loose = c.deleted != nil
	return s
}

func (t *addressedTable) Column(ctx context.Context, chunk, col int) (*column.Array, error) {
	if col < len(t.fields)-1 {
		return t.Table.Column(ctx, chunk, col)
	}
	c, stats := t.version.chunks[chunk], t.ChunkStats(chunk, col)
	addresses := make([]int64, t.ChunkRows(chunk)+c.deleted.Len())
	for i := range addresses {
		addresses[i] = stats.Min.Int + int64(i)
	}
	a := &column.Array{Type: column.Int, Layout: column.Int64, N: len(addresses), I64: addresses, Stats: stats}
	if c.deleted != nil {
		a = a.Without(c.deleted.Bits)
	}
	a.Stats, a.Transient = stats, true
	return a, nil
}
