package govalue

import (
	"errors"
	"fmt"
	"reflect"
	"time"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A Batcher begins with batches of firstRows, and then aims at vector.Size rows or batchText bytes.
const firstRows, batchText = 64, 1 << 20

// Batcher makes batches of Go values that come a few at a time. A nil slice or map is NULL, as are
// NaN and infinity. Times may be numbers. It is for one goroutine, and is useless after an error.
type Batcher[T any] struct {
	Losses *loss.Tally // gets those of each batch; may be nil

	// Fields that refer to memory, which the caller may change, are converted by Add. The others
	// wait in rows until Take.
	eager, lazy []batchColumn
	rows        []T
	pointers    []copiedPointer
	converted   vector.Vec

	ring  [][]*vector.Vec // the columns of the last batches
	turn  int             // the index of the current one
	limit int             // the most rows of the current batch
	taken int64           // rows of earlier batches
}

type batchColumn struct {
	*Encoder
	index int
}

// NewBatcher returns a Batcher that converts each field to the column with its index. It reuses
// the memory of a batch after that number of batches. zone is Options.Zone.
func NewBatcher[T any](fields []Field, columns sqltype.Schema, batches int, zone string) (*Batcher[T], error) {
	b := &Batcher[T]{ring: make([][]*vector.Vec, batches), limit: firstRows}
	isPointer := reflect.TypeFor[T]().Kind() == reflect.Pointer
	for i, f := range fields {
		waits := !isPointer && !f.indirect && b.canWait(f)
		o := Options{NilAsNull: true, TimeNumbers: waits, Zone: zone}
		e, err := NewEncoder(f, columns.Columns[i].Name, columns.Type(i), o)
		if err != nil {
			return nil, err
		}
		e.target.AcceptNonFinite()
		if waits {
			b.lazy = append(b.lazy, batchColumn{e, i})
		} else {
			b.eager = append(b.eager, batchColumn{e, i})
		}
		for k := range b.ring {
			b.ring[k] = append(b.ring[k], new(vector.Vec))
		}
	}
	return b, nil
}

// canWait reports whether the copy of a row can keep the value of f, and arranges for that.
func (b *Batcher[T]) canWait(f Field) bool {
	if f.Type.Kind() != reflect.Pointer {
		return isSelfContained(f.Type)
	}
	copier := copierOf(f.Type.Elem())
	if copier != nil {
		b.pointers = append(b.pointers, copiedPointer{f.offset, copier})
	}
	return copier != nil
}

// copiedPointer is a field that points to a simple value, which Add replaces by a copy.
type copiedPointer struct {
	offset uintptr
	copy   copier
}

// copier returns a copy of what p points to. It is valid until the next call for the same row.
type copier func(p unsafe.Pointer, row int) unsafe.Pointer

// copierOf returns a new copier of values of type t, or nil.
func copierOf(t reflect.Type) copier {
	isNumber := t.Kind() <= reflect.Float64
	switch {
	case classOf(t) == timeClass:
		return newCopier[time.Time]()
	case t.Kind() == reflect.String:
		return newCopier[string]()
	case isNumber && t.Size() == 8:
		return newCopier[uint64]()
	case isNumber && t.Size() == 4:
		return newCopier[uint32]()
	case isNumber && t.Size() == 1:
		return newCopier[uint8]()
	}
	return nil
}

func newCopier[V any]() copier {
	copies := make([]V, vector.Size)
	return func(p unsafe.Pointer, row int) unsafe.Pointer {
		copies[row] = *(*V)(p)
		return unsafe.Pointer(&copies[row])
	}
}

// isSelfContained reports whether nothing can change a copy of a value of type t.
func isSelfContained(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array:
		return isSelfContained(t.Elem())
	case reflect.Struct:
		for f := range t.Fields() {
			if !isSelfContained(f.Type) {
				return classOf(t) == timeClass
			}
		}
		return true
	}
	return t.Kind() <= reflect.Complex128 || t.Kind() == reflect.String
}

// Add adds as many of rows as the batch has room for, and returns their number.
func (b *Batcher[T]) Add(rows []T) (int, error) {
	at := len(b.rows)
	if len(rows) == 1 { // spares a call of memmove
		b.rows = append(b.rows, rows[0])
	} else {
		b.rows = append(b.rows, rows[:min(len(rows), b.limit-at)]...)
	}
	for _, f := range b.pointers {
		for row := at; row < len(b.rows); row++ {
			if p := (*unsafe.Pointer)(unsafe.Add(unsafe.Pointer(&b.rows[row]), f.offset)); *p != nil {
				*p = f.copy(*p, row)
			}
		}
	}
	for _, c := range b.eager {
		if err := c.Encode(&b.converted, SliceOf(b.rows[at:])); err != nil {
			return 0, b.inRow(at, err)
		}
		c.Report(b.Losses, c.column)
		to := b.ring[b.turn][c.index]
		if at == 0 {
			to.Reset(b.converted.Type, b.limit)
		}
		vector.CopyTo(to, at, &b.converted)
	}
	return len(b.rows) - at, nil
}

// Full reports whether Take must come before the next Add.
func (b *Batcher[T]) Full() bool { return len(b.rows) == b.limit }

// Take returns the rows since the last call, or nil if there are none.
func (b *Batcher[T]) Take() (*vector.Batch, error) {
	n, cols := len(b.rows), b.ring[b.turn]
	if n == 0 {
		return nil, nil
	}
	for _, c := range b.lazy {
		if err := c.Encode(cols[c.index], SliceOf(b.rows)); err != nil {
			return nil, b.inRow(0, err)
		}
		c.Report(b.Losses, c.column)
	}
	for _, c := range b.eager {
		if v := cols[c.index]; n < v.Len() {
			cols[c.index] = new(vector.Vec)
			cols[c.index].Slice(v, 0, n)
		}
	}
	text := int64(1)
	for _, v := range cols {
		text += v.TextLen()
		v.Borrowed = v.Type == column.String // the values may be parts of longer strings of the program
	}
	b.limit = int(min(1+int64(n)*batchText/text, vector.Size))
	b.rows, b.taken, b.turn = b.rows[:0], b.taken+int64(n), (b.turn+1)%len(b.ring)
	return vector.NewBatch(n, cols), nil
}

// inRow adds the number of its row to the error of an Encoder that began with row at of the batch.
func (b *Batcher[T]) inRow(at int, err error) error {
	if e, ok := errors.AsType[*Error](err); ok {
		at += e.Row
	}
	return fmt.Errorf("row %d: %w", b.taken+int64(at)+1, err)
}
