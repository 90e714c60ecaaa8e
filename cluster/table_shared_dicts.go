package cluster

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
)

// sharedDicts is what the versions of a table share, so that a new one costs little. It belongs to
// the content of the first piece. Its dictionaries only grow, and codes never change, so the
// recoded arrays of a piece are right in all versions that have it. In a cluster it may have to be
// rebuilt; see canonical.
type sharedDicts struct {
	recoded *storage.Cache
	budget  column.Budget

	mu      sync.Mutex
	columns map[dictKey]*growingDict
}

// dictKey names a column in all versions of a table with the same first piece.
type dictKey struct {
	position int    // the column's position in that piece, or -1
	added    Column // set if the piece lacks the column
}

type growingDict struct {
	mu      ctxMutex // held by whoever uses the fields below
	strings *column.DictGrower
	first   int                    // strings of the first piece
	codes   map[*content]*recoding // one for each segment
	size    int64                  // bytes of strings that the budget counts
}

// recoding has the code in the growing dictionary for each code of a segment.
type recoding struct {
	id    uint64      // part of the keys of recoded arrays
	codes []uint32    // nil if they are the same
	gone  atomic.Bool // no later version has the segment

	// strings is the size of the segment's dictionary. The other fields cache the result of canonical:
	// after before strings, it adds its new ones in order, up to a total of after.
	strings, before, after int
	lacks                  bool // some have NoCode
}

// sharedDicts returns what the versions of a table share. t is the first piece.
func (t *Table) sharedDicts() *sharedDicts {
	c := t.content
	c.dictsOnce.Do(func() {
		c.dicts = &sharedDicts{recoded: t.stored.node.recoded, budget: t.stored.node.memory, columns: map[dictKey]*growingDict{}}
	})
	return c.dicts
}

func (g *sharedDicts) column(key dictKey) *growingDict {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.columns[key] == nil {
		g.columns[key] = &growingDict{mu: newCtxMutex()}
	}
	return g.columns[key]
}

// merge returns the dictionary of a column of all pieces, and the codes there of each piece. dictOf
// returns the dictionary of a piece.
func (g *sharedDicts) merge(ctx context.Context, pieces []*Table, shared bool, key dictKey,
	dictOf func(piece int) (*column.Dict, error)) (*column.Dict, []*recoding, error) {
	d := g.column(key)
	if err := d.mu.lock(ctx); err != nil {
		return nil, nil, err
	}
	defer d.mu.unlock()
	fresh := d.strings == nil
	codes, err := d.add(pieces, dictOf)
	if err == nil && !fresh && (d.halfDead(codes) || shared && !d.canonical(codes)) {
		g.forget(d, nil)
		d.strings = nil
		codes, err = d.add(pieces, dictOf)
	}
	if err != nil {
		return nil, nil, err
	}
	// Without room the query goes on: the limits of a dictionary hold anyway.
	if more := d.strings.Bytes() - d.size; more < 0 {
		g.budget.Shrink(-more)
		d.size += more
	} else if more > 0 && g.budget.Grow(more, "strings of a table that grows") == nil {
		d.size += more
	}
	if len(d.codes) > 2*len(pieces) { // most were merged into others
		g.forget(d, pieces)
	}
	if shared && !fresh && d.canonical(codes) {
		return d.withoutOthers(codes), codes, nil
	}
	return d.strings.Dict(), codes, nil
}

// withoutOthers returns the dictionary of some pieces, which canonical has accepted, without the
// strings that other versions have appended. These differ between nodes, and a GROUP BY would give
// their codes to equal plain strings.
func (d *growingDict) withoutOthers(codes []*recoding) *column.Dict {
	all, n := d.strings.Dict(), d.first
	if last := codes[len(codes)-1]; last != nil {
		n = last.after
	}
	switch {
	case n >= lenOf(all):
		return all
	case n == 0:
		return nil
	}
	own := make([]string, n)
	all.Values(own, 0)
	return column.NewDict(own)
}

// add adds the strings of the pieces that are new, and returns the codes of all.
func (d *growingDict) add(pieces []*Table, dictOf func(piece int) (*column.Dict, error)) ([]*recoding, error) {
	if d.strings == nil {
		first, err := dictOf(0)
		if err != nil {
			return nil, err
		}
		d.strings, d.codes, d.first = column.NewDictGrower(first), map[*content]*recoding{}, lenOf(first)
	}
	codes := make([]*recoding, len(pieces))
	var news []int
	var dicts []*column.Dict
	for i, p := range pieces[1:] {
		r := d.codes[p.content]
		if r == nil {
			dict, err := dictOf(i + 1)
			if err != nil {
				return nil, err
			}
			r = &recoding{id: storage.NewCacheOwner(), strings: lenOf(dict), before: -1}
			news, dicts = append(news, i+1), append(dicts, dict)
		}
		codes[i+1] = r
	}
	for i, c := range d.strings.Add(dicts...) {
		codes[news[i]].codes = c
		d.codes[pieces[news[i]].content] = codes[news[i]]
	}
	return codes, nil
}

// halfDead reports whether most strings are those of pieces that the table no longer has.
func (d *growingDict) halfDead(codes []*recoding) bool {
	live := d.first
	for _, r := range codes[1:] {
		live += r.strings
	}
	return lenOf(d.strings.Dict()) > 2*live+minGarbage
}

func lenOf(d *column.Dict) int {
	if d == nil {
		return 0
	}
	return d.Len()
}

// canonical reports whether the pieces have the codes that they would have without any earlier
// version. Codes travel between nodes, so they must not depend on the versions that a node has
// read: merges and late entries change the order of the segments.
func (d *growingDict) canonical(codes []*recoding) bool {
	next, full := d.first, false
	for _, r := range codes[1:] {
		if r.before != next {
			after, lacks := next, false
			if r.codes == nil {
				after = max(next, r.strings)
			}
			for _, c := range r.codes {
				switch {
				case c == column.NoCode:
					lacks = true
				case int(c) > after:
					return false
				case int(c) == after:
					after++
				}
			}
			r.before, r.after, r.lacks = next, after, lacks
		}
		next, full = r.after, full || r.lacks
	}
	return !full || next == lenOf(d.strings.Dict()) // else strings of other versions have taken the room
}

// forget frees what is cached for the segments that are not among pieces.
func (g *sharedDicts) forget(d *growingDict, pieces []*Table) {
	old := d.codes
	d.codes = map[*content]*recoding{}
	for _, p := range pieces {
		if r := old[p.content]; r != nil {
			d.codes[p.content] = r
			delete(old, p.content)
		}
	}
	gone := map[uint64]bool{}
	for _, r := range old {
		r.gone.Store(true)
		gone[r.id] = true
	}
	g.recoded.Invalidate(gone)
}

// close frees everything. Nobody holds the table any more.
func (g *sharedDicts) close() {
	for _, d := range g.columns {
		g.forget(d, nil)
		g.budget.Shrink(d.size)
	}
}
