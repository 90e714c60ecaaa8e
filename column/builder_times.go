package column

import (
	"slices"

	"github.com/eau2db/eau2/internal/types/times"
)

// timeRows collects the rows of a STRING column as the numbers of times, for as long as they are
// times.
type timeRows struct {
	times.Collector
	allowed  bool // see Builder.AllowTimes
	anyForm  bool // see Builder.FindTimes
	expected bool // the column has times, so a chunk of non-time strings has numbers, too
	on       bool // the rows so far are in the Collector

	first times.Sample // see Builder.FirstClasses
}

func (t *timeRows) reset(dict *DictBuilder) {
	t.on = t.allowed && (t.expected || dict == nil || !dict.noTimes.Load())
	t.Reset()
}

func (t *timeRows) add(text []byte) bool {
	return t.Add(text) && (t.expected || t.HasTimes() || len(t.Codes) <= times.SampleSize)
}

// AllowTimes makes b collect times as numbers, if all values of a chunk have the same TimeForm. It
// returns b.
func (b *Builder) AllowTimes() *Builder {
	b.times.allowed = b.typ == String
	b.times.reset(nil)
	return b
}

// FindTimes is AllowTimes for the chunks of tables. Dates and times of all ISO forms become
// numbers, also among some other strings, and Stats.Times describes the times of any spelling.
// Read such Arrays with Value or Strings. kind is that of the column, if it is known.
func (b *Builder) FindTimes(kind TextKind) *Builder {
	b.times.anyForm, b.times.expected = true, kind.IsTime()
	return b.AllowTimes()
}

// FirstClasses returns the classes of the first values in the Array that b has finished last, after
// FindTimes. They are valid until the next call of Finish. FirstClasses is for package sor.
func (b *Builder) FirstClasses() times.Sample { return b.times.first }

// ExtendLikeTimes is ExtendStrings for valid times in the ISO form of the last one that b has
// collected; their fractions may differ. If there is any other string, or the first time with
// nanoseconds, it appends nothing and returns false.
func (b *Builder) ExtendLikeTimes(text []byte, start, end []uint32) bool {
	if !b.times.on || !b.times.AddAllLike(text, start, end) {
		return false
	}
	b.markNulls(start, end)
	b.n += len(start)
	return true
}

// extendTimes is extendStrings for times. It returns false if the chunk must store strings.
func (b *Builder) extendTimes(text []byte, start, end []uint32) bool {
	for i := 0; i < len(start); i++ {
		if end[i] < start[i] {
			b.times.AddNull()
		} else if !b.times.add(text[start[i]:end[i]]) {
			return false
		}
		i += b.times.AddLike(text, start[i+1:], end[i+1:])
	}
	b.n += len(start)
	return true
}

// timesToStrings converts the rows so far to strings. The next chunks of the column do not try
// again.
func (b *Builder) timesToStrings() {
	b.times.on = false
	if b.dictEncoder.dict != nil {
		b.dictEncoder.dict.noTimes.Store(true)
	}
	var text []byte
	lo, hi, rows := 0, b.n, b.n // a sparse column has only NULLs before lo, and from hi on
	for lo < hi && b.isNull(lo) {
		lo++
	}
	for lo < hi && b.isNull(hi-1) {
		hi--
	}
	starts, ends := make([]uint32, hi-lo), make([]uint32, hi-lo)
	for i := range starts {
		if b.isNull(lo + i) {
			starts[i] = 1 // a start after the end marks a NULL
			continue
		}
		starts[i] = uint32(len(text))
		text = b.times.AppendText(text, lo+i)
		ends[i] = uint32(len(text))
	}
	b.n = 0
	b.joinTrial()
	b.ExtendNulls(lo)
	b.ExtendStrings(text, starts, ends)
	b.ExtendNulls(rows - hi)
}

// finishTimes makes an Array of the numbers. If strings serve better, it makes those of the rows
// and returns false.
func (b *Builder) finishTimes(a *Array) bool {
	t := &b.times
	var isNull func(int) bool
	if a.Valid != nil {
		isNull = b.isNull
	}
	n, iso := t.Notes(isNull)
	form := timeFormIn(n)
	if !t.anyForm && form == 0 || !t.expected && 2*iso <= b.n-int(a.Stats.Nulls) && 2*n.Clear <= n.Seen || !t.expected && iso == 0 {
		b.timesToStrings()
		return false
	}
	a.Stats.Time = form
	if t.anyForm {
		a.Stats.Times, t.expected, t.first = n, true, t.FirstClasses(t.first, isNull)
	}
	if least, greatest, ok := n.Bounds(); ok {
		a.Stats.Min, a.Stats.Max = StringValue(least), StringValue(greatest)
	}
	if !b.brief {
		a.Stats.Distinct = min(estimateInts(t.Numbers, a.Stats.Nulls), max(0, n.Hi-n.Lo)+int64(len(n.Forms)))
	}
	a.setInts(t.Numbers, min(n.Lo, 0), max(n.Hi, 0), b.lender())
	if len(n.Forms) > 1 {
		a.Forms = slices.Clone(t.Codes)
	}
	return true
}

// noteTimes returns the Notes of a chunk of strings, or nil if it has no times. row returns the
// string of a row, and distinct yields each string at least once.
func (b *Builder) noteTimes(row func(i int) string, distinct func(yield func(string))) *times.Notes {
	if !b.times.anyForm {
		return nil
	}
	var n times.Notes
	for i := 0; i < b.n && n.Seen < times.SampleSize; i++ {
		if b.isNull(i) {
			continue
		}
		if class := times.ClassOf(row(i)); class != times.NoValue {
			n.Count(class)
			b.times.first = b.times.first.Append(times.Run{Class: class, Values: 1})
		}
	}
	if n.Clear+n.NeedOrder+n.Short == 0 && n.Seen > 0 && !b.times.expected {
		if n.OfDay <= 0 {
			return nil
		}
		return &n
	}
	distinct(n.Look)
	return &n
}

// HasNumbers reports whether a is a STRING Array with the numbers of times in place of its
// strings.
func (a *Array) HasNumbers() bool { return a.Type == String && a.Layout >= Int8 && a.Layout <= Int64 }

// appendText appends the string of row i of an Array that HasNumbers.
func (a *Array) appendText(dst []byte, w *times.Writer, i int) []byte {
	if a.Stats.Time != 0 {
		return a.Stats.Time.Scale().AppendText(dst, w, a.int(i), 0)
	}
	n, code := a.Stats.Times, int8(0)
	if a.Forms != nil {
		code = a.Forms[i]
	}
	return w.Append(dst, &n.Forms[code], n.Unit.Time(a.int(i)))
}

// Texts returns a with strings in place of the numbers of times, of the bytes of UUIDs, or of
// children. It returns other Arrays as they are.
func (a *Array) Texts() *Array {
	if a.Layout.IsNested() {
		return a.nestedTexts()
	}
	if a.Layout == UUIDs {
		return a.uuidTexts()
	}
	if !a.HasNumbers() {
		return a
	}
	var w times.Writer
	r := &Array{Type: String, Layout: Plain, N: a.N, Valid: a.Valid, Stats: a.Stats, Off: make([]int32, a.N+1), Transient: true}
	r.Stats.Time, r.Stats.Times = 0, nil
	if a.Reused {
		r.Valid = slices.Clone(a.Valid)
	}
	if a.N > 0 {
		r.Data = make([]byte, 0, a.N*len(a.appendText(nil, &w, 0)))
	}
	for i := range a.N {
		if !a.IsNull(i) {
			r.Data = a.appendText(r.Data, &w, i)
		}
		r.Off[i+1] = int32(len(r.Data))
	}
	return r
}

// int returns a number of an INT layout.
func (a *Array) int(i int) int64 {
	switch a.Layout {
	case Int8:
		return int64(a.I8[i])
	case Int16:
		return int64(a.I16[i])
	case Int32:
		return int64(a.I32[i])
	}
	return a.I64[i]
}
