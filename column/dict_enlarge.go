package column

import "github.com/eau2db/eau2/internal/stringhash"

// leastEnlarged is the number of bytes from which a part of a table grows without the lock. A
// smaller one grows when a string needs it, which takes some microseconds.
const leastEnlarged = stringhash.CachedSlots * slotBytes

// dictSizes are the capacities of the parts of a larger dictTable. They are 0 for those that stay.
type dictSizes struct{ slots, off, text int }

// makeRoom enlarges the large parts of the table that some more strings, with some bytes in all,
// would crowd. The caller holds the lock. makeRoom releases that meanwhile, and others go on adding
// strings to the old table. They wait only if that is full.
func (d *DictBuilder) makeRoom(strs, bytes int) {
	for d.enlarging && !d.table.fits(strs, bytes) {
		d.enlarged.Wait()
	}
	if d.enlarging || d.unindexed || d.full.Load() {
		return
	}
	sizes := d.nextSizes(strs, bytes)
	if sizes == (dictSizes{}) {
		return
	}
	more := slotBytes*sizes.slots + max(sizes.text-cap(d.table.text), 0)
	if more > 0 && d.grow != nil && d.grow(int64(more)) != nil {
		d.full.Store(true)
		return
	}
	d.enlarging = true
	d.enlarge(d.table, sizes)
}

// nextSizes returns the sizes for makeRoom. The offsets and the text are crowded at seven eighths.
func (d *DictBuilder) nextSizes(strs, bytes int) (next dictSizes) {
	t := &d.table
	if slotBytes*len(t.slots) >= leastEnlarged && t.isCrowded(strs) {
		next.slots = t.nextSlots()
	}
	if n := cap(t.off); 4*n >= leastEnlarged && n < d.limit && len(t.off)+strs > n-n/8 {
		next.off = 2 * n
	}
	if n := cap(t.text) + textPadding; n >= leastEnlarged && n < d.textLimit && len(t.text)+bytes > n-n/8 {
		next.text = textCapacity(len(t.text) + bytes + n/8)
	}
	return next
}

// enlarge replaces parts of the table by larger ones, and ends d.enlarging. t is the table or an
// earlier copy. The caller holds the lock, which is released while many strings are copied.
func (d *DictBuilder) enlarge(t dictTable, sizes dictSizes) {
	var next dictTable
	d.mu.Unlock()
	if sizes.slots > 0 {
		next.slots = t.enlarged()
	}
	if sizes.off > 0 {
		next.off = makeHuge[int32](sizes.off, leastHugeTable)[:0]
	}
	if sizes.text > 0 {
		next.text = newDictText(sizes.text)
	}
	next.catchUp(&t, t.size())
	d.mu.Lock()
	for d.table.size()-t.size() > batchRows {
		first := t.size()
		t = d.table
		d.mu.Unlock()
		next.catchUp(&t, first)
		d.mu.Lock()
	}
	next.catchUp(&d.table, t.size())
	if next.slots != nil {
		d.table.slots = next.slots
	}
	if next.off != nil {
		d.table.off = next.off
	}
	if next.text != nil {
		d.table.text = next.text
	}
	d.enlarging = false
	d.enlarged.Broadcast()
}

// catchUp gives the parts of t that are not nil what they lack of from. The slots lack the strings
// from a code on.
func (t *dictTable) catchUp(from *dictTable, first int) {
	if t.slots != nil {
		from.index(t.slots, first)
	}
	if t.off != nil {
		t.off = append(t.off, from.off[len(t.off):]...)
	}
	if t.text != nil {
		t.text = append(t.text, from.text[len(t.text):]...)
	}
}
