package cluster

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sorting"
)

// placement says which members store which chunks of a table. It depends only on the id of the
// table, the number of the chunk, the members and the number of replicas, so that all nodes always
// find the same.
//
// It is rendezvous hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, "Consistent
// hashing with bounded loads", 2018), applied to blocks of chunks. The chunks of a block are placed
// in order, each on the members with the best scores. The score of a member for a chunk is a hash,
// less a penalty that grows with the replicas that the member has beyond its share. A member that
// is too far ahead of its share is chosen last, and one that is too far behind first, whatever
// their scores. So after any number of chunks of a block, the replicas of a member differ from its
// even share by less than two or less than a tenth of it, whichever is more.
//
// If a table was made for one node, that node has a replica of every chunk while it is a member.
// The other replicas are spread over the other members. The id of the table contains the id of the
// node.
//
// A load may leave gaps in the numbers of its chunks. The chunks are spread evenly anyway if
// the first number after each gap is a multiple of blockChunks.
//
// When a member joins or leaves, about twice its own share of the chunks moves. It is several times
// the share if the table has few chunks for the number of members, because a tenth of a small
// number leaves little room. TestFewChunksMove has the figures.
type placement struct {
	id       string
	copies   int      // never more than the members
	home     *Member  // stores a replica of every chunk; nil if there is no such node
	members  []Member // the others, by id
	replicas int      // the replicas that the others store

	bases  storage.Bases              // nil unless the chunks are patches, which follow their chunks
	ofBase func(id string) *placement // set with bases

	mu     sync.Mutex
	blocks map[int]*block
}

// blockChunks is the number of chunks that are spread together. A member's share may be off by one
// or two chunks. In a block this large that matters little, even with a hundred members.
const blockChunks = 1 << 11

// block has the homes of some chunks of a table, as far as they have been computed.
type block struct {
	turns []int64 // the order in which members get an odd replica, by member
	loads []int64 // the number of replicas, by member
	homes []int32 // positions in members, for each chunk as many as there are replicas
}

func newPlacement(id string, members []Member, replicas int) *placement {
	members = staying(members)
	copies := replicasOn(members, replicas)
	p := &placement{id: id, copies: copies, members: slices.Clone(members), replicas: copies, blocks: map[int]*block{}}
	if i := slices.IndexFunc(p.members, func(m Member) bool { return m.ID == storage.HomeOf(id) }); i >= 0 {
		home := p.members[i]
		p.home, p.members, p.replicas = &home, slices.Delete(p.members, i, i+1), copies-1
	}
	sorting.Sort(p.members, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	return p
}

// replicasOn returns the number of replicas that a chunk should have on members that stay.
func replicasOn(members []Member, replicas int) int { return min(max(replicas, 1), len(members)) }

// staying returns the members that do not leave permanently, or all if none stays.
func staying(members []Member) []Member {
	stay := slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return m.Departing })
	if len(stay) == 0 {
		return members
	}
	return stay
}

// homes returns the members that should store a chunk.
func (p *placement) homes(chunk int) []Member {
	if p.bases != nil {
		piece, base := p.bases.Of(chunk)
		return p.ofBase(piece).homes(base)
	}
	if p.home == nil {
		return p.spread(chunk)
	}
	return append([]Member{*p.home}, p.spread(chunk)...)
}

// spread returns the homes of a chunk without the node that the table was made for.
func (p *placement) spread(chunk int) []Member {
	if p.replicas == 0 {
		return nil
	}
	at := chunk % blockChunks * p.replicas
	p.mu.Lock()
	defer p.mu.Unlock()
	b := p.blocks[chunk/blockChunks]
	if b == nil {
		b = p.block(chunk / blockChunks)
		p.blocks[chunk/blockChunks] = b
	}
	for len(b.homes) <= at {
		p.next(b, chunk/blockChunks*blockChunks+len(b.homes)/p.replicas)
	}
	homes := make([]Member, p.replicas)
	for i := range homes {
		homes[i] = p.members[b.homes[at+i]]
	}
	return homes
}

// isHome reports whether a node should store a chunk.
func (p *placement) isHome(node string, chunk int) bool {
	return slices.ContainsFunc(p.homes(chunk), func(m Member) bool { return m.ID == node })
}

func (p *placement) block(number int) *block {
	b := &block{turns: make([]int64, len(p.members)), loads: make([]int64, len(p.members))}
	for turn, m := range rank(p.members, xxh3.HashSeed([]byte(p.id), uint64(number))) {
		i, _ := slices.BinarySearchFunc(p.members, m.ID, func(m Member, id string) int { return cmp.Compare(m.ID, id) })
		b.turns[i] = int64(turn)
	}
	return b
}

// candidate is a member that may become a home of a chunk.
type candidate struct {
	member int32
	class  int8 // 0: must be a home, 1: may be, 2: only if there are not enough others
	cost   int64
}

// next computes the homes of the next chunk of a block. It uses integers only, because
// floating-point results may differ between machines.
func (p *placement) next(b *block, chunk int) {
	members := int64(len(p.members))
	copies := int64(len(b.homes) + p.replicas)
	even := copies << logBits / members
	room := max(1, even>>logBits/10-1)
	pull := even>>logBits + 8
	what := chunkHash(p.id, chunk)
	best := make([]candidate, 0, p.replicas+1)
	for i, m := range p.members {
		load, share := b.loads[i], (copies+b.turns[i])/members
		c := candidate{member: int32(i), class: 1, cost: exponential(xxh3.HashStringSeed(m.ID, what)) + (load<<logBits-even)*16/pull}
		switch {
		case load < share-room:
			c.class = 0
		case load+1 > share+room:
			c.class = 2
		}
		at, _ := slices.BinarySearchFunc(best, c, candidate.compare)
		if best = slices.Insert(best, at, c); len(best) > p.replicas {
			best = best[:p.replicas]
		}
	}
	for _, c := range best {
		b.loads[c.member]++
		b.homes = append(b.homes, c.member)
	}
}

func (c candidate) compare(o candidate) int {
	return cmp.Or(cmp.Compare(c.class, o.class), cmp.Compare(c.cost, o.cost), cmp.Compare(c.member, o.member))
}

// logBits is the number of fractional bits of a logarithm.
const logBits = 16

// exponential turns a hash into the logarithm of an exponentially distributed number. If something
// is added to the result, the member becomes less likely by a fixed factor.
func exponential(hash uint64) int64 { return log2(uint64(64<<logBits - log2(hash))) }

// log2 returns the logarithm to base 2, interpolated between powers of two. For 0 it returns 0.
func log2(v uint64) int64 {
	zeros := bits.LeadingZeros64(max(v, 1))
	return int64(63-zeros)<<logBits | int64(v<<zeros<<1>>(64-logBits))
}

// placements caches placements. The members of a cluster change rarely, but many callers ask.
type placements struct {
	mu      sync.Mutex
	members []Member
	all     map[string]*placement // keyed by table id
}

// maxPlacements is the number of tables in the cache.
const maxPlacements = 1 << 10

// of returns the placement of a table over the given members.
func (s *placements) of(id string, members []Member, replicas int) *placement {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.all == nil || len(s.all) >= maxPlacements || !slices.Equal(s.members, members) {
		s.members, s.all = slices.Clone(members), map[string]*placement{}
	}
	p := s.all[id]
	if p == nil || p.copies != replicasOn(staying(members), replicas) {
		p = newPlacement(id, members, replicas)
		s.all[id] = p
	}
	return p
}

// ofPiece is of for a piece that may have bases.
func (s *placements) ofPiece(id string, bases storage.Bases, members []Member, replicas int) *placement {
	if bases == nil {
		return s.of(id, members, replicas)
	}
	ofBase := func(id string) *placement { return s.of(id, members, replicas) }
	return &placement{id: id, copies: replicasOn(staying(members), replicas), bases: bases, ofBase: ofBase}
}

// rank orders members by their score for what, the best first (rendezvous hashing). All nodes
// compute the same scores. A member that joins or leaves therefore moves only its own share.
func rank(members []Member, what uint64) []Member {
	type scored struct {
		Member
		score uint64
	}
	all := make([]scored, len(members))
	for i, m := range members {
		all[i] = scored{m, xxh3.HashStringSeed(m.ID, what)}
	}
	slices.SortFunc(all, func(a, b scored) int {
		if c := cmp.Compare(b.score, a.score); c != 0 {
			return c
		}
		return cmp.Compare(a.ID, b.ID)
	})
	ranked := make([]Member, len(all))
	for i, s := range all {
		ranked[i] = s.Member
	}
	return ranked
}

// Rank returns members in the order in which they should store a value with that name.
func Rank(members []Member, name string) []Member { return rank(members, xxh3.HashString(name)) }

// chunkHash returns the argument of rank for a chunk of a table.
func chunkHash(id string, chunk int) uint64 {
	return xxh3.Hash(binary.LittleEndian.AppendUint64([]byte(id), uint64(chunk)))
}
