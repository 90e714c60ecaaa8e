package key

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// Encoder turns the keys of batches into indexes or packed keys, for one worker. Its results are
// valid until the next batch.
type Encoder struct {
	Operands    []*Operand // the inputs of the layouts' components
	Memory      *Account   // the budget for interned strings
	Optional    *Account   // if not nil, that for new strings; once it refuses, they get no ids: see MarkUnknown
	CopyStrings bool       // the strings of the batch must be copied when they are interned
	Surveyed    [][]uint32 // the result of IDs for the next batch; may be nil

	Off        []uint32   // dense: the index of each row, times stride
	Keys       [][]uint64 // packed: the words of the keys, by word and row
	OutOfRange []bool     // rows whose key has no code; nil if there are none

	// By component: for STRINGs, the access to their ids, and the ids of the batch. numbers[i] is nil
	// if these are the codes of the base dictionary.
	interns       []*internWorker
	numbers       [][]uint32
	outOfRangeBuf []bool
	part          []uint32
	ints          []int64
	buf           []int64
	t32           target32
	t64           target64
}

// Encode sets OutOfRange, and Off or Keys, to the keys of b in l. In a dense layout, rows without a
// code have the index l.Slots. In a packed layout, their words have no meaning.
func (e *Encoder) Encode(l *Layout, b *vector.Batch) error {
	if err := e.load(b); err != nil {
		return err
	}
	if err := e.Check(l, b.Len()); err != nil {
		return err
	}
	if !l.Dense {
		e.Pack(l, b.Len())
		return nil
	}
	e.Index(l, b.Len(), 1)
	if e.OutOfRange != nil {
		kernel.Fill(e.Off, e.Off, e.OutOfRange, uint32(l.Slots))
	}
	return nil
}

func (e *Encoder) load(b *vector.Batch) error {
	for _, o := range e.Operands {
		o.Reset()
		if err := o.Load(b); err != nil {
			return err
		}
	}
	return nil
}

// prepare makes the parts that depend on the keys, once.
func (e *Encoder) prepare(comps []Component) {
	if e.interns != nil {
		return
	}
	e.interns = make([]*internWorker, len(comps))
	e.numbers = make([][]uint32, len(comps))
	for i := range comps {
		if comps[i].typ == column.String {
			e.interns[i] = &internWorker{ids: comps[i].ids, memory: e.Memory, optional: e.Optional}
		}
	}
}

// Check sets OutOfRange for the n rows that the operands have loaded. All layouts of an Encoder
// must have the same keys. Check, Index and Pack are the steps of Encode.
func (e *Encoder) Check(l *Layout, n int) error {
	e.prepare(l.Comps)
	e.OutOfRange = nil
	for i := range l.Comps {
		c := &l.Comps[i]
		o := e.Operands[c.operand]
		if o.Null != nil && !c.nullable {
			misfit := e.outOfRangeBytes(n)
			kernel.Fill(misfit, misfit, o.Null, 1)
		}
		switch c.typ {
		case column.String:
			if c.wide {
				e.numbers[i] = nil
				e.loadWide(c, i)
				continue
			}
			if e.Surveyed != nil {
				e.numbers[i] = e.Surveyed[i]
			} else if err := e.number(c, i); err != nil {
				return err
			}
			checkRange(e, e.numbers[i], 0, c.span, o.Null)
		case column.Int:
			if !o.within(c) {
				checkRange(e, o.All.Ints(&e.buf), c.lo, c.span, o.Null)
			}
		}
	}
	for i := range l.Comps {
		if c := &l.Comps[i]; c.wide && e.OutOfRange != nil {
			if err := e.numberMisfits(c, i); err != nil {
				return err
			}
		}
	}
	return nil
}

// MarkUnknown sets marks to a value for the rows with a string that has no id, because Optional has
// refused the memory. These strings never get one, in any Encoder. Check must have been called.
func (e *Encoder) MarkUnknown(l *Layout, marks []uint8, value uint8) {
	for i, ids := range e.numbers {
		c := &l.Comps[i]
		if e.Optional == nil || ids == nil || !c.ids.full.Load() {
			continue
		}
		null := e.Operands[c.operand].Null
		for row, id := range ids {
			if id == unknownID && (null == nil || !null[row]) {
				marks[row] = value
			}
		}
	}
}

// outOfRangeBytes returns OutOfRange as bytes. If it is nil, no row of n is out of range yet.
func (e *Encoder) outOfRangeBytes(n int) []uint8 {
	if e.OutOfRange == nil {
		e.outOfRangeBuf = Resize(e.outOfRangeBuf, n)
		clear(e.outOfRangeBuf)
		e.OutOfRange = e.outOfRangeBuf
	}
	return vector.BoolBytes(e.OutOfRange)
}

// number sets the ids of the strings of a key.
func (e *Encoder) number(c *Component, i int) error {
	return e.numberBut(c, i, e.Operands[c.operand].Null)
}

// numberBut is number, but may pass over the rows that are skipped, which may be nil.
func (e *Encoder) numberBut(c *Component, i int, skipped []bool) (err error) {
	e.numbers[i] = nil
	if o := e.Operands[c.operand]; o.All.Dict == nil || o.All.Dict != c.ids.baseDict {
		// If most strings are interned, copies would free little of the text that they are borrowed from.
		// The dictionary of a vector may be that of a single chunk.
		w := e.interns[i]
		borrowed := o.Borrowed || o.array == nil && o.All.Dict != nil
		w.source = ""
		if o.array != nil && o.array.Layout == column.Plain {
			w.source = stringOf(o.array.Data)
		}
		e.numbers[i], err = w.numbers(&o.All, skipped, e.CopyStrings || borrowed && !(o.dense && 2*w.added > w.rows))
		w.whole = e.numbers[i]
	}
	return err
}

// Subset takes the place of Check when the operands have loaded some rows of the batch that was
// checked last, which are all in the range of l. It looks up no string again.
func (e *Encoder) Subset(l *Layout, rows []int32) error {
	e.OutOfRange = nil
	for i, w := range e.interns {
		if w == nil {
			continue
		}
		if l.Comps[i].wide {
			e.loadWide(&l.Comps[i], i)
			continue
		}
		if e.numbers[i] != nil && w.whole != nil {
			e.numbers[i] = pick(&w.subset, w.whole, rows)
			continue
		}
		if err := e.number(&l.Comps[i], i); err != nil {
			return err
		}
		w.whole = nil
	}
	return nil
}

// Reach returns a number that is larger than the index of any row so far in l, a dense layout. It
// exceeds Slots only if l is open.
func (e *Encoder) Reach(l *Layout) int {
	if !l.Open() {
		return l.Slots
	}
	c := &l.Comps[0]
	return max(l.Slots, int(min(c.ids.issued(), c.span)+c.base()))
}

// checkRange marks as out of range the rows that are not NULL and whose value is not one of the
// span values from lo.
func checkRange[T int64 | uint32](e *Encoder, v []T, lo T, span uint64, null []bool) {
	fit := 0
	for fit < len(v) && (uint64(v[fit]-lo) < span || null != nil && null[fit]) {
		fit++
	}
	if fit == len(v) {
		return
	}
	misfit := e.outOfRangeBytes(len(v))
	nulls := vector.BoolBytes(null)
	for r, x := range v {
		bad := uint8(0)
		if uint64(x-lo) >= span {
			bad = 1
		}
		if nulls != nil {
			bad &^= nulls[r]
		}
		misfit[r] |= bad
	}
}

// within reports whether all values are known to be in the range of the component. It looks at
// statistics, or at all values.
func (o *Operand) within(c *Component) bool {
	if c.span == 0 {
		return true
	}
	if a := o.array; a != nil && a.Stats.Min.Valid && a.Stats.Max.Valid {
		if c.holds(a.Stats.Min.Int) && c.holds(a.Stats.Max.Int) {
			return true
		}
	}
	if o.All.N == 0 || o.Null != nil {
		return false
	}
	lo, hi := o.All.extremes()
	return c.holds(lo) && c.holds(hi)
}

// Index sets Off to the indexes of the rows in a dense layout, times stride. Check must have been
// called. The index of an out-of-range row has no meaning.
func (e *Encoder) Index(l *Layout, n, stride int) {
	e.Off = Resize(e.Off, n)
	if len(l.Comps) == 0 {
		clear(e.Off)
		return
	}
	for i := range l.Comps {
		c := &l.Comps[i]
		null := e.Operands[c.operand].Null
		e.t32 = target32{e.Off, c.mult * uint32(stride), i > 0}
		if null != nil && c.nullable && !c.split && e.Operands[c.operand].nullsAreZero() && e.numbersOf(i) == nil {
			e.component(c, i, &e.t32, false)
			if back := uint32(c.lo-1) * c.mult * uint32(stride); back != 0 { // the code of 0 minus that of NULL
				affine(&target32{e.Off, back, true}, vector.BoolBytes(null), 0)
			}
			continue
		}
		apart := null != nil && i > 0
		if apart {
			e.part = Resize(e.part, n)
			e.t32.dst, e.t32.accumulate = e.part, false
		}
		e.component(c, i, &e.t32, false)
		if null != nil {
			kernel.Fill(e.t32.dst, e.t32.dst, null, 0)
		}
		if apart {
			affine(&target32{e.Off, 1, true}, e.part, 0)
		}
	}
}

// Pack sets Keys to the packed keys of the rows. Check must have been called. The key of an
// out-of-range row has no meaning.
func (e *Encoder) Pack(l *Layout, n int) {
	for len(e.Keys) < l.Words {
		e.Keys = append(e.Keys, nil)
	}
	for w := range l.Words {
		e.Keys[w] = Resize(e.Keys[w], n)
		clear(e.Keys[w])
	}
	for i := range l.Comps {
		c := &l.Comps[i]
		o := e.Operands[c.operand]
		if c.typ == column.Float {
			packFloats(e.Keys[c.word], o.All.F64, o.Null)
			continue
		}
		if c.wide {
			packWide(e.Keys[c.word], e.Keys[c.word+1], e.interns[i].wide, o.Null)
			continue
		}
		e.t64 = target64{e.Keys[c.word], c.shift}
		e.component(c, i, &e.t64, o.Null != nil)
		if c.split && o.Null != nil {
			dst := e.Keys[c.nullWord]
			for r, null := range vector.BoolBytes(o.Null) {
				dst[r] += uint64(null) << c.nullShift
			}
		}
	}
}

// component adds the codes of a key to a target. The key must not be a FLOAT. The code of a NULL is
// 0 if nulls is set, and otherwise has no meaning.
func (e *Encoder) component(c *Component, i int, t target, nulls bool) {
	o := e.Operands[c.operand]
	add := -uint64(c.lo)
	if c.nullable {
		add++
	}
	if c.split {
		add = 0
	}
	if nulls {
		t.i64(e.patched(c, i), add)
		return
	}
	v := &o.All
	switch v.Form {
	case Int8:
		t.i8(v.I8, add)
	case Int16:
		t.i16(v.I16, add)
	case Int32:
		t.i32(v.I32, add)
	case Int64:
		t.i64(v.I64, add)
	default:
		switch ids := e.numbersOf(i); {
		case ids != nil:
			t.u32(ids, add)
		case v.Form == Bool || v.Form == Code8:
			t.u8(v.U8, add)
		case v.Form == Code16:
			t.u16(v.U16, add)
		default:
			t.u32(v.U32, add)
		}
	}
}

func (e *Encoder) numbersOf(i int) []uint32 {
	if e.interns[i] == nil {
		return nil
	}
	return e.numbers[i]
}

// patched returns the values or numbers of a key. Rows that are NULL have the value whose code is
// 0.
func (e *Encoder) patched(c *Component, i int) []int64 {
	o := e.Operands[c.operand]
	e.ints = Resize(e.ints, o.All.N)
	if c.typ != column.String {
		copy(e.ints, o.All.Ints(&e.buf))
	} else if ids := e.numbersOf(i); ids != nil {
		kernel.Convert(e.ints, ids[:len(e.ints)])
	} else {
		switch o.All.Form {
		case Code8:
			kernel.Convert(e.ints, o.All.U8[:len(e.ints)])
		case Code16:
			kernel.Convert(e.ints, o.All.U16[:len(e.ints)])
		default:
			kernel.Convert(e.ints, o.All.U32[:len(e.ints)])
		}
	}
	zero := c.lo - 1
	if c.split {
		zero = 0
	}
	kernel.Fill(e.ints, e.ints, o.Null, zero)
	return e.ints
}

func packFloats(dst []uint64, v []float64, null []bool) {
	for i, f := range v {
		dst[i] = FloatCode(f)
	}
	for i, isNull := range null {
		if isNull {
			dst[i] = 0
		}
	}
}

// FloatCode returns the code of a FLOAT. It is never 0, which is the code of NULL.
func FloatCode(f float64) uint64 {
	if f == 0 {
		f = 0 // -0.0 and 0.0 are the same value
	}
	return math.Float64bits(f) ^ floatNull
}
