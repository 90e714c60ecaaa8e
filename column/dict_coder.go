package column

import (
	"github.com/eau2db/eau2/internal/stringhash"
)

// batchRows is the number of strings that a dictEncoder takes at a time.
const batchRows = 512

// dictEncoder finds the codes for the strings of one Builder.
type dictEncoder struct {
	dict  *DictBuilder
	table dictTable // a snapshot from when the lock was last taken
	rows  int       // rows looked up since then
	added int       // new strings in this chunk

	short   *shortCache // nil until it is used
	hasLong bool        // some string is too long for it

	seen []byte // scratch for used
}

// code returns the code of b. ok is false if b is new and the dictionary does not accept it.
func (c *dictEncoder) code(b []byte) (code uint32, ok bool) {
	c.rows++
	s := stringOf(b)
	hash := stringhash.Of(s)
	if code, ok = c.table.find(s, hash); ok {
		return code, true
	}
	c.lock()
	defer c.unlock()
	c.dict.makeRoom(1, min(len(s), maxDictString))
	code, added, ok := c.dict.code(s, hash)
	if added {
		c.added++
	}
	return code, ok
}

func (c *dictEncoder) lock() {
	c.dict.mu.Lock()
	c.dict.rows += int64(c.rows)
	c.rows = 0
}

func (c *dictEncoder) unlock() {
	c.table = c.dict.table
	c.dict.mu.Unlock()
}

// codes sets dst to the codes of the strings text[start[i]:end[i]], which are at most batchRows. It
// returns false if one of them is new and the dictionary does not accept it.
func (c *dictEncoder) codes(dst []uint32, text []byte, start, end []uint32) bool {
	n := c.shortCodes(dst, text, start, end)
	if n == len(dst) {
		return true
	}
	c.rows += len(dst) - n
	var b stringhash.Batch
	var rows [stringhash.BatchSize]uint8
	for ; n < len(dst); n += stringhash.BatchSize {
		part := dst[n:min(n+stringhash.BatchSize, len(dst))]
		miss := c.table.lookUp(part, &b, text, start[n:], end[n:], rows[:0])
		if len(miss) > 0 && !c.resolve(miss, part, &b, text, start[n:], end[n:]) {
			return false
		}
	}
	return true
}

// newCodes is codes for distinct strings. They also differ from some others, whose codes the caller
// has. While the dictionary has only these known ones, nothing needs to be hashed or looked up.
func (c *dictEncoder) newCodes(dst []uint32, text []byte, start, end []uint32, known int) bool {
	c.lock()
	d := c.dict
	if d.table.size() != known || known > 0 && !d.unindexed {
		c.unlock()
		return c.codes(dst, text, start, end)
	}
	defer c.unlock()
	d.unindexed, d.rows = true, d.rows+int64(len(dst))
	for i := range dst {
		if !d.accepts(stringOf(text[start[i]:end[i]])) {
			return false
		}
		dst[i] = d.table.addText(stringOf(text[start[i]:end[i]]))
		c.added++
	}
	return true
}

// resolve finds the codes of the rows that lookUp has missed.
func (c *dictEncoder) resolve(miss []uint8, dst []uint32, b *stringhash.Batch, text []byte, start, end []uint32) bool {
	bytes := 0
	for k, i := range miss {
		b.Hashes[k] = b.Hashes[i]
		bytes += int(min(end[i]-start[i], maxDictString))
	}
	c.lock()
	defer c.unlock()
	c.dict.makeRoom(len(miss), bytes)
	c.dict.table.slots.Prefetch(b.Hashes[:len(miss)]) // others may have changed them
	for k, i := range miss {
		code, added, ok := c.dict.code(stringOf(text[start[i]:end[i]]), b.Hashes[k])
		if !ok {
			return false
		}
		if added {
			c.added++
		}
		dst[i] = code
	}
	return true
}

// finish ends a chunk. kept says whether the chunk keeps its codes or turns them into plain
// strings. finish returns the table of all codes given so far.
func (c *dictEncoder) finish(kept bool) *dictTable {
	c.lock()
	defer c.unlock()
	c.dict.used = c.dict.used || kept
	c.added = 0
	c.table = c.dict.table
	return &c.table
}
