package key

import (
	"math"
	"math/bits"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Component says how a key becomes a code, and where the code is in a packed key or a dense index.
// The code of a value is its offset from lo. If the key can be NULL, the code of NULL is 0, and all
// others are larger by 1.
type Component struct {
	typ      column.Type
	operand  int    // index of its operand in an Encoder
	lo       int64  // the smallest value of an INT or BOOL
	span     uint64 // number of values, 0 for all 2^64
	nullable bool
	guessed  bool       // lo and span may be too narrow
	ids      *stringIDs // the ids of a STRING
	wide     bool       // the code of a STRING is the two words of a UUID: see uuid_words.go
	uuids    bool       // it is wide in every layout but that from AnyLayout

	word  int // packed: position of the code
	shift uint
	bits  uint
	// A 64-bit INT that may be NULL has a word for its bits, and a bit for NULL in another place.
	split     bool
	nullWord  int
	nullShift uint

	mult uint32 // dense: difference of the index from one value to the next
}

// floatNull is the difference (xor) between the bits of a FLOAT and its code. It is a NaN that is
// never a value, so that the code 0 is free for NULL.
const floatNull = 0x7FF8_0000_DEAD_BEEF

// Strings lets several components share the ids of their strings. Its zero value is ready for use.
type Strings struct {
	// InternsRuns says that ids are worth more than one lookup for each run of equal UUIDs. So
	// UUIDs that come in runs get no wide component.
	InternsRuns bool

	once  sync.Once
	ids   *stringIDs
	uuids bool // the components are wide
}

// NewComponent returns the component of a key with these bounds. If the bounds of an INT are
// unknown, it guesses them from the batch that o has loaded. operand is the place of o in every
// Encoder. A STRING gets its ids from strs.
func NewComponent(o *Operand, operand int, b plan.Bounds, strs *Strings) Component {
	c := Component{typ: o.Type, operand: operand, nullable: !b.NonNull}
	switch c.typ {
	case column.Bool:
		c.span = 2
	case column.String:
		strs.once.Do(func() {
			strs.ids = newStringIDs(o.baseDict(), o.expected)
			strs.uuids = o.All.Form == UUIDs && !(strs.InternsRuns && comeInRuns(o.All.IDs))
		})
		c.ids, c.span, c.uuids, c.wide = strs.ids, maxStringID, strs.uuids, strs.uuids
		if c.ids.codes > 0 {
			c.span = uint64(c.ids.codes)
		}
	case column.Int:
		if b.Min.Valid {
			c.lo, c.span = b.Min.Int, uint64(b.Max.Int-b.Min.Int)+1
		} else {
			c.guess(o)
		}
	}
	return c
}

// FixedComponent is NewComponent for a key whose codes must be the same on all nodes. A STRING
// needs the dictionary of d, and strs must not have another one.
func FixedComponent(t column.Type, operand int, d plan.KeyDomain, strs *Strings) Component {
	c := Component{typ: t, operand: operand, nullable: d.Nullable}
	switch t {
	case column.Bool:
		c.span = 2
	case column.String:
		strs.once.Do(func() { strs.ids = &stringIDs{baseDict: d.Dict, latest: d.Dict, codes: uint32(d.Dict.Len())} })
		c.ids, c.span = strs.ids, uint64(strs.ids.codes)
	case column.Int:
		c.lo, c.span = d.Min, uint64(d.Values)
	}
	return c
}

// guess sets the range to the values of the first batch, and some more on both sides.
func (c *Component) guess(o *Operand) {
	c.guessed = true
	c.lo, c.span = 0, 256
	o.Compact()
	if o.Some.N == 0 {
		return
	}
	lo, hi := o.Some.extremes()
	width := uint64(hi-lo) + 1
	c.lo, c.span = lo, width
	if width == 0 || width >= 1<<40 {
		c.lo, c.span = -1<<61, 1<<62 // a guess is no use, so take all numbers that fit
		if !c.holds(lo) || !c.holds(hi) {
			c.lo, c.span = math.MinInt64, 0
		}
		return
	}
	c.grow(3*width + 32)
}

// Interned reports whether c is a STRING whose codes are ids, without a base dictionary.
func (c *Component) Interned() bool { return c.ids != nil && c.ids.codes == 0 && !c.wide }

// codes returns the number of codes, or 0 if there are 2^64 or more.
func (c *Component) codes() uint64 {
	if c.wide {
		return 0
	}
	if c.span == 0 || !c.nullable {
		return c.span
	}
	return c.span + 1 // 0 if there are 2^64
}

// grow widens the range of an INT to span values (at most 2^63), on both sides. The range must not
// wrap around at the ends of INT, because only the smallest and the largest value of a batch are
// compared with it.
func (c *Component) grow(span uint64) {
	below := int64((span - c.span) / 2)
	switch last := math.MaxInt64 - int64(span-1); {
	case c.lo < math.MinInt64+below:
		c.lo = math.MinInt64
	case c.lo-below > last:
		c.lo = last
	default:
		c.lo -= below
	}
	c.span = span
}

// width returns the number of bits of the codes, or of their first words.
func (c *Component) width() uint {
	n := c.codes()
	if c.typ == column.Float || n == 0 {
		return 64
	}
	return uint(bits.Len64(n - 1))
}

func (c *Component) holds(v int64) bool { return c.span == 0 || uint64(v-c.lo) < c.span }
