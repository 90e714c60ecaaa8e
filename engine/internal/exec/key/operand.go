package key

import (
	"bytes"
	"math"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// Operand reads an expression from batches, for one worker. Its slices are valid until the next
// batch.
type Operand struct {
	Type column.Type

	All  Values // the values of all rows; undefined for NULLs
	Null []bool // nil if no row is NULL
	// Compact sets Some to the values that are not NULL, and Rows to their rows. Rows is nil if
	// these are all rows.
	Some Values
	Rows []int32
	// Borrowed is as in a vector.Vec.
	Borrowed bool
	// KeepsFew lets computed strings be Borrowed, too, so that their memory is reused.
	KeepsFew bool
	// KeepsNested lets lists, structs and maps have the form Nested, so that the reader formats only
	// those that it needs. It must not change after the first Load.
	KeepsNested bool

	col             int // column of the input, or -1
	eval            *eval.Evaluator
	computed        *vector.Vec // the last result of eval
	subset          vector.Vec  // some of its rows
	dense           bool        // All has a whole range of an array, whose strings are never overwritten
	loaded, compact bool        // All and Some belong to the current batch
	buf             [3]Buffers  // memory for All, Some and zeroed
	zeroed          Values
	boolBuf         []bool
	nullBuf         []bool
	rowBuf          []int32
	array           *column.Array // the array of which All is a window; may be nil
	expected        int64         // see vector.Batch
}

// ColumnOperand returns an operand that reads a column, for one worker.
func ColumnOperand(t column.Type, col int) *Operand { return &Operand{Type: t, col: col} }

// Prepare returns the program that NewOperand needs for e. All workers can share it.
func Prepare(e plan.Expr) *eval.Program { return eval.Prepare(readAs(e)) }

// NewOperand returns an operand that reads e, for one worker. p must come from Prepare.
func NewOperand(e plan.Expr, p *eval.Program) *Operand {
	o := &Operand{Type: e.Type(), col: -1}
	if c, ok := readAs(e).(*plan.Column); ok {
		o.col = c.Index
	} else {
		o.eval = p.New()
	}
	return o
}

// readAs returns the expression that is read for e. For a cast of BOOL to INT, this is the BOOL,
// because its values are already 0 and 1.
func readAs(e plan.Expr) plan.Expr {
	if c, ok := e.(*plan.Cast); ok && c.To == column.Int && c.X.Type() == column.Bool {
		return c.X
	}
	return e
}

// Load sets All and Null to the values of b, unless this has been done since the last Reset.
func (o *Operand) Load(b *vector.Batch) error {
	if o.loaded {
		return nil
	}
	o.loaded, o.array, o.expected = true, nil, b.Expected
	if o.col < 0 {
		evaluate := o.eval.Eval
		if o.KeepsNested {
			evaluate = o.eval.EvalNested
		} else if o.KeepsFew {
			evaluate = o.eval.EvalBorrowed
		}
		v, err := evaluate(b)
		if err != nil {
			return err
		}
		o.computed = v
		o.fromComputed(v)
		return nil
	}
	if o.KeepsNested && b.IsNested(o.col) {
		o.fromVec(b.Nested(o.col))
		return nil
	}
	if a, lo, sel, ok := b.UUIDs(o.col); ok {
		o.Borrowed, o.dense = true, false
		o.fromArray(a, lo, b.Len(), sel)
		return nil
	}
	a, lo, sel, ok := b.Array(o.col)
	if !ok || sel != nil && a.Layout == column.Float64 { // expressions may need the same vector
		o.fromVec(b.Col(o.col))
		return nil
	}
	o.array, o.Borrowed, o.dense = a, a.Transient, sel == nil && !a.Reused
	if a.Dict != nil {
		o.dense = sel == nil && a.Dict.Len() <= a.N
	}
	o.fromArray(a, lo, b.Len(), sel)
	return nil
}

// LoadSubset is Load for b, which has some rows of the batch of the last Load. It computes nothing
// again. KeepsNested must not be set.
func (o *Operand) LoadSubset(b *vector.Batch, rows []int32) error {
	if o.loaded || o.col >= 0 {
		return o.Load(b)
	}
	o.loaded = true
	o.subset.Gather(o.computed, rows)
	o.fromComputed(&o.subset)
	return nil
}

// baseDict returns the dictionary of the loaded batch. The first string from elsewhere would put
// all its strings into a hash table. So a large one is left out if others will follow, or if it has
// far more strings than the scan will bring rows.
func (o *Operand) baseDict() *column.Dict {
	const manyStrings, stringsPerRow = 1 << 16, 16
	d := o.All.Dict
	if d == nil || d.Len() < manyStrings {
		return d
	}
	hasFewRows := o.expected > 0 && o.expected*stringsPerRow < int64(d.Len())
	if hasFewRows || o.array != nil && o.array.OtherDicts {
		return nil
	}
	return d
}

// Computed returns the values of the last Load. The expression must not be a column.
func (o *Operand) Computed() *vector.Vec { return o.computed }

func (o *Operand) fromComputed(v *vector.Vec) {
	o.fromVec(v)
	o.Borrowed = o.computed.Borrowed || o.KeepsFew && v.Dict == nil
}

// Reset must be called before the next batch.
func (o *Operand) Reset() { o.loaded, o.compact = false, false }

func (o *Operand) fromVec(v *vector.Vec) {
	o.Null, o.Borrowed, o.dense = ifAny(v.Null), v.Borrowed, false
	o.All = Values{N: v.Len()}
	switch {
	case v.IsNested():
		o.All.Form, o.All.I32, o.All.Array = Nested, v.Nested.Rows, v.Nested.Array
	case v.Type == column.Bool:
		o.All.Form, o.All.U8 = Bool, vector.BoolBytes(v.Bool)
	case v.Type == column.Int:
		o.All.Form, o.All.I64 = Int64, v.Int
	case v.Type == column.Float:
		o.All.Form, o.All.F64 = Float64, v.Float
	case v.Dict != nil:
		o.All.Form, o.All.U32, o.All.Dict = Code32, v.Code, v.Dict
	default:
		o.All.Form, o.All.Str = Text, v.Str
	}
}

func (o *Operand) fromArray(a *column.Array, lo, n int, sel []int32) {
	s, v := &o.buf[0], Values{N: n, Dict: a.Dict}
	switch a.Layout {
	case column.Bits:
		v.Form = Bool
		o.boolBuf = Resize(o.boolBuf, n)
		vector.LoadBits(o.boolBuf, a.Bits, lo, sel, false)
		v.U8 = vector.BoolBytes(o.boolBuf)
	case column.Int8:
		v.Form, v.I8 = Int8, window(a.I8, lo, n, sel, &s.i8)
	case column.Int16:
		v.Form, v.I16 = Int16, window(a.I16, lo, n, sel, &s.i16)
	case column.Int32:
		v.Form, v.I32 = Int32, window(a.I32, lo, n, sel, &s.i32)
	case column.Int64:
		v.Form, v.I64 = Int64, window(a.I64, lo, n, sel, &s.i64)
	case column.Float64:
		v.Form, v.F64 = Float64, window(a.F64, lo, n, sel, &s.f64)
	case column.Code8:
		v.Form, v.U8 = Code8, window(a.C8, lo, n, sel, &s.u8)
	case column.Code16:
		v.Form, v.U16 = Code16, window(a.C16, lo, n, sel, &s.u16)
	case column.Code32:
		v.Form, v.U32 = Code32, window(a.C32, lo, n, sel, &s.u32)
	case column.UUIDs:
		v.Form, v.IDs = UUIDs, window(vector.UUIDsOf(a), lo, n, sel, &s.ids)
	case column.Plain:
		v.Form = Text
		s.str = Resize(s.str, n)
		for i := range s.str {
			k := lo + i
			if sel != nil {
				k = lo + int(sel[i])
			}
			from, to := a.Off[k], a.Off[k+1]
			s.str[i] = unsafe.String(unsafe.SliceData(a.Data[from:to]), int(to-from))
		}
		v.Str = s.str
	}
	o.All, o.Null = v, nil
	if a.Valid != nil {
		o.nullBuf = Resize(o.nullBuf, n)
		vector.LoadBits(o.nullBuf, a.Valid, lo, sel, true)
		o.Null = ifAny(o.nullBuf)
	}
}

// window returns the rows lo+sel of v. If sel is nil, it returns a slice of v.
func window[T any](v []T, lo, n int, sel []int32, buf *[]T) []T {
	v = v[lo:]
	if sel == nil {
		return v[:n]
	}
	*buf = Resize(*buf, n)
	kernel.Gather(*buf, v, sel)
	return *buf
}

// Resize returns a slice of n undefined elements. It uses the memory of s if that is large enough.
func Resize[T any](s []T, n int) []T {
	if cap(s) >= n {
		return s[:n]
	}
	return make([]T, n, max(n, min(8*n, vector.Size)))
}

// Compact sets Some and Rows. Load must have been called.
func (o *Operand) Compact() {
	if o.compact {
		return
	}
	o.compact = true
	if o.Null == nil {
		o.Some, o.Rows = o.All, nil
		return
	}
	o.rowBuf = NotNull(o.rowBuf, o.Null)
	o.Rows = o.rowBuf
	o.Some = o.All.Take(o.Rows, &o.buf[1])
}

// NotNull returns the rows that are not NULL. It uses the memory of rows if that is large enough.
func NotNull(rows []int32, null []bool) []int32 { return RowsWith(rows, null, false) }

// RowsWith is NotNull for the rows whose flag is want.
func RowsWith(rows []int32, flags []bool, want bool) []int32 {
	var memory [vector.Size / 64]uint64
	mask := Resize(memory[:], (len(flags)+63)/64)
	for i := range mask {
		mask[i] = math.MaxUint64
	}
	if rest := len(flags) % 64; rest > 0 {
		mask[len(mask)-1] = 1<<rest - 1
	}
	kernel.Within(mask, vector.BoolBytes(flags), 1, 0, want)
	rows = Resize(rows, 64*len(mask)+kernel.RowsSlack)
	return rows[:kernel.Rows(rows, mask)]
}

// ifAny returns null, or nil if no row is NULL.
func ifAny(null []bool) []bool {
	if bytes.IndexByte(vector.BoolBytes(null), 1) < 0 {
		return nil
	}
	return null
}

// nullsAreZero reports whether All has 0 for NULL, as the arrays of tables do.
func (o *Operand) nullsAreZero() bool { return o.array != nil && !o.Borrowed }

// Zeroed returns the numbers of all rows, with 0 where null is true. null may be nil.
func (o *Operand) Zeroed(null []bool) *Values {
	if null == nil {
		return &o.All
	}
	if o.nullsAreZero() && unsafe.SliceData(null) == unsafe.SliceData(o.Null) {
		return &o.All
	}
	o.zeroed = o.All
	switch v, s := &o.zeroed, &o.buf[2]; v.Form {
	case Int8:
		v.I8 = zeroed(&s.i8, v.I8, null)
	case Int16:
		v.I16 = zeroed(&s.i16, v.I16, null)
	case Int32:
		v.I32 = zeroed(&s.i32, v.I32, null)
	case Int64:
		v.I64 = zeroed(&s.i64, v.I64, null)
	case Float64:
		v.F64 = zeroed(&s.f64, v.F64, null)
	case Bool:
		v.U8 = zeroed(&s.u8, v.U8, null)
	}
	return &o.zeroed
}

func zeroed[T kernel.Integer | float64](buf *[]T, v []T, null []bool) []T {
	*buf = Resize(*buf, len(v))
	kernel.Fill(*buf, v, null, 0)
	return *buf
}
