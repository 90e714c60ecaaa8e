package remote

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/bitutil"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Rows are sent in records. A record is sent when it has recordBytes, or recordDelay after its
// first row, so that a client sees the first rows of a slow query early.
const (
	recordBytes = 1 << 18
	recordDelay = 20 * time.Millisecond
)

// recordFunc sends a record. digits is nil, or as note.Digits describes it.
type recordFunc func(r arrow.RecordBatch, digits [][]string) error

// rowSender collects the rows of batches and sends them as records.
type rowSender struct {
	out       recordFunc
	schema    *arrow.Schema           // describes cols
	converter *format.Converter       // gives the records their types; guarded by mu
	sent      func(rows, bytes int64) // called with the size of each record that was sent
	memory    *exec.Memory
	narrowed  []column.Field // the columns, if the client gets no digits beside the records

	mu      sync.Mutex
	cols    []columnBuffer
	rows    int
	timer   *time.Timer // sends the rows that were collected
	pending bool        // timer is set
	held    int64       // bytes of memory
	err     error
}

// A result of more than smallBytes takes inFlightBytes of the memory budget, for the rows that are
// collected, and for those in flight to a client that may not read them. A row that is longer
// than a record also takes inFlightCopies times its length.
const (
	smallBytes     = 1 << 16
	inFlightBytes  = 12 * recordBytes
	inFlightCopies = 4
)

func newRowSender(out recordFunc, fields []column.Field, c *format.Converter, memory *exec.Memory, sent func(rows, bytes int64)) *rowSender {
	s := &rowSender{out: out, converter: c, sent: sent, memory: memory, cols: make([]columnBuffer, len(fields))}
	fields = slices.Clone(fields)
	for i := range fields {
		if c.ConvertsTimes(i) {
			fields[i].Type = column.Int
		}
		s.cols[i].t = fields[i].Type
	}
	s.schema = format.ArrowSchema(fields)
	s.timer = time.AfterFunc(time.Hour, s.late)
	s.timer.Stop()
	return s
}

// add collects the rows of b. It sends records that are full.
func (s *rowSender) add(b *vector.Batch) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.converter.NarrowBatch(s.narrowed, b); err != nil {
		return err
	}
	b = s.withInstants(b)
	for lo := 0; lo < b.Len() && s.err == nil; {
		n, size := s.fitting(b, lo)
		if s.err = s.hold(s.bytes() + size); s.err != nil {
			break
		}
		for i := range s.cols {
			s.cols[i].add(b.Col(i), lo, lo+n)
		}
		s.rows += n
		lo += n
		if s.bytes() >= recordBytes {
			s.err = s.send()
		}
	}
	if s.rows > 0 && !s.pending {
		s.pending = true
		s.timer.Reset(recordDelay)
	}
	return s.err
}

// withInstants returns b with INTs in place of the dates and timestamps that get their own types.
func (s *rowSender) withInstants(b *vector.Batch) *vector.Batch {
	cols := make([]*vector.Vec, b.Width())
	for i := range cols {
		if s.converter.ConvertsTimes(i) {
			cols[i] = s.converter.Instants(s.schema.Field(i).Name, b, i)
		} else {
			cols[i] = b.Col(i)
		}
	}
	return vector.NewBatch(b.Len(), cols)
}

// hold reserves the memory for a record of a size that is in flight to the client. It stays
// reserved until release.
func (s *rowSender) hold(size int) error {
	need := int64(0)
	if size >= smallBytes {
		need = inFlightBytes
	}
	if size >= 2*recordBytes {
		need += inFlightCopies * int64(size)
	}
	if need <= s.held {
		return nil
	}
	if err := s.memory.Grow(need-s.held, "the result on its way to the client"); err != nil {
		return err
	}
	s.held = need
	return nil
}

// fitting returns how many rows of b, beginning at lo, fill the record. It is at least one. It also
// returns about how many bytes they have.
func (s *rowSender) fitting(b *vector.Batch, lo int) (rows, size int) {
	room, n := recordBytes-s.bytes(), b.Len()-lo
	width := 1
	var texts []*vector.Vec
	for i := range s.cols {
		switch s.cols[i].t {
		case column.Int, column.Float:
			width += 8
			if b.Col(i).Digits != nil {
				width += digitsBytes
			}
		case column.String:
			width += 4
			texts = append(texts, b.Col(i))
		}
	}
	n = min(n, max(1, room/width))
	all := n * width
	for _, v := range texts {
		for k := lo; k < lo+n; k++ {
			all += len(v.Text(k))
		}
	}
	if all <= room {
		return n, all
	}
	all = 0
	for k := range n {
		all += width
		for _, v := range texts {
			all += len(v.Text(lo + k))
		}
		if all >= room {
			return k + 1, all
		}
	}
	return n, all
}

func (s *rowSender) bytes() (n int) {
	for i := range s.cols {
		n += s.cols[i].bytes()
	}
	return n + s.rows/8 // rows without columns count, too
}

// late sends rows that have waited for recordDelay.
func (s *rowSender) late() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pending = false
	if s.rows > 0 && s.err == nil {
		s.err = s.send()
	}
}

// flush sends the remaining rows. Nothing may be added after it.
func (s *rowSender) flush() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.timer.Stop()
	s.pending = true
	if s.rows > 0 && s.err == nil {
		s.err = s.send()
	}
	return s.err
}

// release gives the reserved memory back. Call it only when all records have reached the client.
func (s *rowSender) release() { s.memory.Shrink(s.held) }

func (s *rowSender) send() error {
	cols := make([]arrow.Array, len(s.cols))
	bytes := int64(s.bytes())
	var digits [][]string
	for i := range cols {
		if own := s.cols[i].digits; own != nil {
			if digits == nil {
				digits = make([][]string, len(cols))
			}
			digits[i] = append(own, make([]string, s.rows-len(own))...)
		}
		cols[i] = s.cols[i].array()
	}
	rows := s.rows
	s.rows = 0
	if err := s.out(s.converter.Record(array.NewRecordBatch(s.schema, cols, int64(rows)), digits), digits); err != nil {
		return err
	}
	s.sent(int64(rows), bytes)
	return nil
}

// columnBuffer collects a column of several batches in an Arrow array.
type columnBuffer struct {
	t     column.Type
	n     int
	nulls int
	valid []byte // nil if no row is NULL
	bits  []byte
	ints  []int64
	flts  []float64
	off   []int32
	text  []byte

	digits []string // see vector.Vec.Digits; it may lack the last rows
}

// digitsBytes is about the memory that the digits of a wide number take.
const digitsBytes = 56

// add adds the rows lo to hi of v.
func (c *columnBuffer) add(v *vector.Vec, lo, hi int) {
	n := hi - lo
	c.addNulls(v, lo, hi)
	if v.Digits != nil {
		c.digits = append(c.digits, make([]string, c.n-len(c.digits))...)
		c.digits = append(c.digits, v.Digits[lo:hi]...)
	}
	switch c.t {
	case column.Bool:
		c.bits = growBits(c.bits, c.n+n)
		for i, b := range v.Bool[lo:hi] {
			if b {
				bitutil.SetBit(c.bits, c.n+i)
			}
		}
	case column.Int:
		c.ints = append(c.ints, v.Int[lo:hi]...)
	case column.Float:
		c.flts = append(c.flts, v.Float[lo:hi]...)
	case column.String:
		if c.off == nil {
			c.off = make([]int32, 1, n+1)
		}
		for i := lo; i < hi; i++ {
			if !v.IsNull(i) {
				c.text = append(c.text, v.Text(i)...)
			}
			c.off = append(c.off, int32(len(c.text)))
		}
	}
	c.n += n
}

func (c *columnBuffer) addNulls(v *vector.Vec, lo, hi int) {
	if v.Null == nil && c.valid == nil {
		return
	}
	before := c.n
	if c.valid == nil {
		c.valid = growBits(nil, before)
		bitutil.SetBitsTo(c.valid, 0, int64(before), true)
	}
	c.valid = growBits(c.valid, before+hi-lo)
	for i := lo; i < hi; i++ {
		if v.IsNull(i) {
			c.nulls++
		} else {
			bitutil.SetBit(c.valid, before+i-lo)
		}
	}
}

// growBits returns b with room for n bits. New bits are zero.
func growBits(b []byte, n int) []byte {
	for len(b) < (n+7)/8 {
		b = append(b, 0)
	}
	return b
}

func (c *columnBuffer) bytes() int {
	return len(c.valid) + len(c.bits) + 8*len(c.ints) + 8*len(c.flts) + 4*len(c.off) + len(c.text) + digitsBytes*len(c.digits)
}

// array returns the collected rows, and resets c.
func (c *columnBuffer) array() arrow.Array {
	var valid *memory.Buffer
	if c.valid != nil {
		valid = memory.NewBufferBytes(c.valid)
	}
	buffers := []*memory.Buffer{valid}
	switch c.t {
	case column.Bool:
		buffers = append(buffers, memory.NewBufferBytes(c.bits))
	case column.Int:
		buffers = append(buffers, memory.NewBufferBytes(arrow.Int64Traits.CastToBytes(c.ints)))
	case column.Float:
		buffers = append(buffers, memory.NewBufferBytes(arrow.Float64Traits.CastToBytes(c.flts)))
	case column.String:
		buffers = append(buffers, memory.NewBufferBytes(arrow.Int32Traits.CastToBytes(c.off)), memory.NewBufferBytes(append(c.text, 0)[:len(c.text)]))
	}
	a := array.MakeFromData(array.NewData(format.ArrowType(c.t), c.n, buffers, nil, c.nulls, 0))
	*c = columnBuffer{t: c.t, ints: room(c.ints), flts: room(c.flts), off: room(c.off), text: room(c.text)}
	if c.off != nil {
		c.off = append(c.off, 0)
	}
	return a
}

// room returns an empty slice with room for a little more than s has.
func room[T any](s []T) []T {
	if len(s) == 0 {
		return nil
	}
	return make([]T, 0, len(s)+len(s)/8)
}

// fieldsOf returns the columns of records that a node sends.
func fieldsOf(s *arrow.Schema) ([]column.Field, error) {
	fields := make([]column.Field, s.NumFields())
	for i, f := range s.Fields() {
		fields[i].Name = f.Name
		switch f.Type.ID() {
		case arrow.BOOL:
			fields[i].Type = column.Bool
		case arrow.INT64:
			fields[i].Type = column.Int
		case arrow.FLOAT64:
			fields[i].Type = column.Float
		case arrow.STRING:
			fields[i].Type = column.String
		default:
			return nil, fmt.Errorf("%w: column %s is a %v", cluster.ErrGarbled, f.Name, f.Type)
		}
	}
	return fields, nil
}

// areDigitsOf reports whether digits, which a node has sent, fit the columns and rows of r.
func areDigitsOf(r arrow.RecordBatch, digits [][]string) bool {
	if r == nil || len(digits) != int(r.NumCols()) {
		return false
	}
	for i, own := range digits {
		id := r.Column(i).DataType().ID()
		if own != nil && (len(own) != int(r.NumRows()) || id != arrow.FLOAT64 && id != arrow.INT64) {
			return false
		}
	}
	return true
}

// batchOf returns rows lo to hi of a record as a batch, which shares the memory of the record.
func batchOf(r arrow.RecordBatch, digits [][]string, lo, hi int) *vector.Batch {
	cols := make([]*vector.Vec, r.NumCols())
	for i := range cols {
		cols[i] = format.VectorOf(r.Column(i), lo, hi)
		if digits != nil && digits[i] != nil {
			cols[i].Digits = digits[i][lo:hi]
		}
	}
	return vector.NewBatch(hi-lo, cols)
}
