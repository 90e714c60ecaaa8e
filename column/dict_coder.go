package column

// batchRows is the number of strings that are looked up together. Their cache misses overlap, and
// their keys fit in the first-level cache.
const batchRows = 512

// dictEncoder finds the codes for the strings of one Builder.
type dictEncoder struct {
	dict  *DictBuilder
	table dictTable // a snapshot from when the lock was last taken
	rows  int       // rows looked up since then
	added int       // new strings in this chunk

	short   *shortCache // nil until it is used
	hasLong bool        // some string is too long for it

	keys []key
	miss []int32
	seen []byte // scratch for used
}

// code returns the code of b. ok is false if b is new and the dictionary does not accept it.
func (c *dictEncoder) code(b []byte) (code uint32, ok bool) {
	c.rows++
	k := c.table.seed.key(b)
	if code, ok = c.table.find(&k, b); ok {
		return code, true
	}
	c.lock()
	defer c.unlock()
	code, added, ok := c.dict.code(&k, b)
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
//
// Each step is a loop of its own without dependencies between rows, so that the processor handles
// the cache misses of many rows at once.
func (c *dictEncoder) codes(dst []uint32, text []byte, start, end []uint32) bool {
	n := c.shortCodes(dst, text, start, end)
	dst, start, end = dst[n:], start[n:], end[n:]
	if len(c.keys) < len(dst) { // allocated as needed: with many columns, few rows come at a time
		c.keys = make([]key, len(dst))
		c.miss = make([]int32, len(dst))
	}
	c.rows += len(dst)
	keys := c.keys[:len(dst)]
	long := c.table.seed.keys(keys, text, start, end)
	miss := c.table.probe(dst, keys, c.miss)
	if long {
		miss = c.table.verify(dst, text, start, end, miss)
	}
	return len(miss) == 0 || c.resolve(miss, dst, text, start, end)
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
		if !d.accepts(text[start[i]:end[i]]) {
			return false
		}
		dst[i] = d.table.addText(text[start[i]:end[i]])
		c.added++
	}
	return true
}

// resolve finds the codes of the rows in miss, whose strings were not in their first slots. It
// takes the lock only for strings that it does not find without.
func (c *dictEncoder) resolve(miss []int32, dst []uint32, text []byte, start, end []uint32) bool {
	left := miss[:0]
	for _, i := range miss {
		code, ok := c.table.find(&c.keys[i], text[start[i]:end[i]])
		dst[i] = code
		if !ok {
			left = append(left, i)
		}
	}
	if len(left) == 0 {
		return true
	}
	c.lock()
	defer c.unlock()
	for _, i := range left {
		code, added, ok := c.dict.code(&c.keys[i], text[start[i]:end[i]])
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
