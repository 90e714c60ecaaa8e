package key

import (
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Survey finds the ranges of keys by reading all rows before any key is encoded. Each worker calls
// Add with its own Encoder. After the last call, Components returns what the layout needs.
type Survey struct {
	keys []Component
	once sync.Once // runs setBaseDicts

	rows     int // see Expect; 0 if unknown
	sameDict []bool

	mu   sync.Mutex // guards the fields below
	seen []surveyed // indexed by key
}

// surveyed is what is known about the values of a key.
type surveyed struct {
	null   bool
	any    bool // lo and hi are set
	lo, hi int64
}

// NewSurvey returns a Survey of one key for each operand of the encoders. It has the type types[i].
// If nullable[i] is true, NULL is a value that equals NULL. If not, rows with NULL have no code.
func NewSurvey(types []column.Type, nullable []bool) *Survey {
	s := &Survey{keys: make([]Component, len(types)), seen: make([]surveyed, len(types))}
	for i, t := range types {
		s.keys[i] = Component{typ: t, operand: i, nullable: nullable[i]}
	}
	return s
}

// Expect says how many rows will be added, and for each key whether the rows that are encoded later
// probably have the same dictionary. It may be called before the first Add.
func (s *Survey) Expect(rows int, sameDict []bool) { s.rows, s.sameDict = rows, sameDict }

// Add records the keys of b. It keeps nothing of b but dictionaries and strings.
func (s *Survey) Add(e *Encoder, b *vector.Batch) error {
	if err := e.load(b); err != nil {
		return err
	}
	s.once.Do(func() { s.setBaseDicts(e) })
	e.prepare(s.keys)
	for i := range s.keys {
		o := e.Operands[i]
		now := surveyed{null: o.Null != nil}
		switch s.keys[i].typ {
		case column.String:
			if err := e.number(&s.keys[i], i); err != nil {
				return err
			}
		case column.Int:
			o.Compact()
			if o.Some.N > 0 {
				now.any = true
				now.lo, now.hi = o.Some.extremes()
			}
		}
		s.mu.Lock()
		s.seen[i].add(now)
		s.mu.Unlock()
	}
	return nil
}

// setBaseDicts makes the dictionaries of the first batch the base dictionaries, whose codes are the
// ids of strings. The first string from elsewhere would put all strings of such a dictionary into a
// hash table. So it is left out if the rows have few of them.
func (s *Survey) setBaseDicts(e *Encoder) {
	const stringsPerRow, fewStrings = 4, 256
	for i := range s.keys {
		if s.keys[i].typ != column.String {
			continue
		}
		d := e.Operands[i].All.Dict
		if d != nil && s.rows > 0 && !s.sameDict[i] {
			if d.Len() > max(stringsPerRow*s.rows, fewStrings) {
				d = nil
			}
		}
		s.keys[i].ids = newStringIDs(d, int64(s.rows))
	}
}

func (s *surveyed) add(now surveyed) {
	s.null = s.null || now.null
	switch {
	case !now.any:
	case !s.any:
		s.any, s.lo, s.hi = true, now.lo, now.hi
	default:
		s.lo, s.hi = min(s.lo, now.lo), max(s.hi, now.hi)
	}
}

// Range returns the smallest and the largest number of key i, an INT, that was added; 0 if none
// was.
func (s *Survey) Range(i int) (lo, hi int64) { return s.seen[i].lo, s.seen[i].hi }

// HasNull reports whether a NULL was added for key i.
func (s *Survey) HasNull(i int) bool { return s.seen[i].null }

// Components returns the components of the keys. All keys that were added have a code in their
// layouts. Others may have none, and their strings are not interned. Add must not be called any
// more.
func (s *Survey) Components() []Component {
	for i := range s.keys {
		c, seen := &s.keys[i], &s.seen[i]
		c.nullable = c.nullable && seen.null
		switch c.typ {
		case column.Bool:
			c.span = 2
		case column.Int:
			c.lo, c.span = seen.lo, uint64(seen.hi-seen.lo)+1
		case column.String:
			if c.ids == nil { // the input was empty
				c.ids = newStringIDs(nil, 0)
			}
			c.ids.complete = true
			c.span = max(1, c.ids.span())
		}
	}
	return s.keys
}

// IDs returns a copy of the ids that the strings of the last batch have got, or nil if there are
// none. As Encoder.Surveyed, they save a second lookup.
func (e *Encoder) IDs() (all [][]uint32, err error) {
	for i, ids := range e.numbers {
		if ids == nil {
			continue
		}
		if err := e.Memory.Use(4 * int64(len(ids))); err != nil {
			return nil, err
		}
		if all == nil {
			all = make([][]uint32, len(e.numbers))
		}
		all[i] = slices.Clone(ids)
	}
	return all, nil
}
