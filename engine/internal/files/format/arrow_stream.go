package format

import (
	"cmp"
	"fmt"
	"io"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ArrowStream has the rows of Arrow records, with the types that they would have in a file. Only
// the first record can widen a type. A column of the type Null is sqltype.Unknown.
type ArrowStream struct {
	sqltype.Schema
	Losses *loss.Tally

	records array.RecordReader
	record  arrow.RecordBatch // nil after the last
	row     int
	step    int // rows of a batch
}

// ArrowStreamBytes is about the most text in a batch of an ArrowStream.
const ArrowStreamBytes = 16 << 20

// NewArrowStream reads the first record.
func NewArrowStream(records array.RecordReader) (*ArrowStream, error) {
	s := &ArrowStream{records: records}
	return s, recovering(func() error {
		schema := records.Schema()
		if schema == nil || schema.NumFields() == 0 {
			return cmp.Or(records.Err(), fmt.Errorf("the rows have no columns"))
		}
		for _, f := range schema.Fields() {
			s.Add(f.Name, sqltype.NewType(typeOfArrow(f.Type), kindOfField(f)))
			if f.Type.ID() == arrow.NULL {
				s.Kinds.Set(len(s.Columns)-1, sqltype.Unknown.Kind)
			}
		}
		err := s.nextRecord(true)
		for i, f := range schema.Fields() {
			s.Kinds.Set(i, writtenType(f, s.Type(i)).Kind)
		}
		s.Columns = withUniqueNames(s.Columns)
		return err
	})
}

func (s *ArrowStream) nextRecord(first bool) error {
	s.record, s.row = nil, 0
	if !s.records.Next() {
		return s.records.Err()
	}
	s.record = s.records.RecordBatch()
	longest := 1 // bytes that a row may have, if its values are not its own
	for i, a := range s.record.Columns() {
		t := widened(s.Type(i), a)
		if first {
			s.Columns[i].Type = t.Storage
			s.Kinds.Set(i, t.Kind)
		} else if !t.Is(s.Type(i)) {
			return fmt.Errorf("column %s has numbers with more digits than those of the first batch: send it as text", s.Columns[i].Name)
		}
		if id := a.DataType().ID(); !arrow.IsPrimitive(id) && !arrow.IsBaseBinary(id) && s.Columns[i].Type == column.String {
			longest += int(a.Data().SizeInBytes())
		}
	}
	s.step = max(1, min(vector.Size, ArrowStreamBytes/longest))
	return nil
}

// nextRows returns the number of rows of the next batch.
func (s *ArrowStream) nextRows() int {
	n := min(s.step, int(s.record.NumRows())-s.row)
	for ; n > 1; n /= 2 {
		var bytes int64
		for _, a := range s.record.Columns() {
			if arrow.IsBaseBinary(a.DataType().ID()) { // step limits the others
				bytes += decodedBytes(a, s.row, s.row+n)
			}
		}
		if bytes <= ArrowStreamBytes {
			break
		}
	}
	return n
}

// Next returns the next rows, or io.EOF.
func (s *ArrowStream) Next() (rows *vector.Batch, err error) {
	err = recovering(func() error {
		for s.record != nil && s.row == int(s.record.NumRows()) {
			if err := s.nextRecord(false); err != nil {
				return err
			}
		}
		if s.record == nil {
			return io.EOF
		}
		n, cols := s.nextRows(), make([]*vector.Vec, len(s.Columns))
		for i, f := range s.Columns {
			a := s.record.Column(i)
			if cols[i] = timeVector(a, s.row, s.row+n); cols[i] != nil {
				continue
			}
			b := column.NewBuilder(f.Type, nil)
			appendArrow(b, s.record.Schema().Field(i), a, s.row, s.row+n)
			cols[i] = new(vector.Vec)
			vector.Load(cols[i], b.Finish(), 0, n, nil)
			lost := nonFiniteIn(a, s.row, s.row+n)
			lost.Report(s.Losses, f.Name)
		}
		rows, s.row = vector.NewBatch(n, cols), s.row+n
		return nil
	})
	return rows, err
}
