package remote

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/eau2db/eau2/engine/internal/format"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/flight"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// paramBytes is the memory reserved for the message with the values of parameters: columns, a row,
// and copies of both. A client may keep the node waiting for the end of that message.
const paramBytes = 8 << 20

// readParams returns the values of a statement's parameters. It stays within the memory budget.
func (s *service) readParams(ctx context.Context, names []string, r flight.MessageReader) (_ []sql.Arg, err error) {
	c := s.conn(ctx)
	_, end, err := c.Admit(ctx, 0)
	if err != nil {
		return nil, err
	}
	defer func() { end(err) }()
	release, err := c.Reserve(paramBytes, "the message with parameters")
	if err != nil {
		return nil, err
	}
	defer release()
	return readParams(names, r)
}

// readParams returns the values of a statement's parameters, which come as one row.
func readParams(names []string, r flight.MessageReader) (args []sql.Arg, err error) {
	defer function.Recover(&err, "reading what came", vector.Place{}) // the message may be garbled
	rows := 0
	for r.Next() {
		rec := r.RecordBatch()
		if rows += int(rec.NumRows()); rows > 1 {
			return nil, errors.New("a statement takes one row of parameters, not several")
		}
		if rec.NumRows() == 0 {
			continue
		}
		if int(rec.NumCols()) != len(names) {
			return nil, fmt.Errorf("%d values for %d parameters", rec.NumCols(), len(names))
		}
		for i, name := range names {
			from := i
			if at := rec.Schema().FieldIndices(name); name != "" && len(at) == 1 {
				from = at[0]
			}
			a := rec.Column(from)
			if u, ok := a.(array.Union); ok {
				a = array.NewSlice(u.Field(u.ChildID(0)), unionOffset(u), unionOffset(u)+1)
			}
			v, err := valueOfArrow(a)
			if err != nil {
				return nil, fmt.Errorf("parameter %d: %w", i+1, err)
			}
			args = append(args, sql.Arg{Name: name, Value: v, Kind: format.KindOfArrow(a.DataType())})
		}
	}
	return args, r.Err()
}

// valueOfArrow returns the first value of an array.
func valueOfArrow(a arrow.Array) (column.Value, error) {
	// An array of type NULL claims to have values.
	if a.IsNull(0) || a.DataType().ID() == arrow.NULL {
		return column.Value{}, nil
	}
	switch a := a.(type) {
	case *array.Decimal128:
		return column.CheckedFloat(a.Value(0).ToFloat64(a.DataType().(*arrow.Decimal128Type).Scale))
	case *array.Date32, *array.Date64, *array.Timestamp, *array.Time32, *array.Time64, *array.Duration, *array.MonthDayNanoInterval,
		array.ListLike, *array.Struct:
		return column.StringValue(format.TextOfArrow(a, 0)), nil
	case *array.Boolean:
		return column.BoolValue(a.Value(0)), nil
	case *array.Int8:
		return column.IntValue(int64(a.Value(0))), nil
	case *array.Int16:
		return column.IntValue(int64(a.Value(0))), nil
	case *array.Int32:
		return column.IntValue(int64(a.Value(0))), nil
	case *array.Int64:
		return column.IntValue(a.Value(0)), nil
	case *array.Uint8:
		return column.IntValue(int64(a.Value(0))), nil
	case *array.Uint16:
		return column.IntValue(int64(a.Value(0))), nil
	case *array.Uint32:
		return column.IntValue(int64(a.Value(0))), nil
	case *array.Uint64:
		if a.Value(0) <= math.MaxInt64 {
			return column.IntValue(int64(a.Value(0))), nil
		}
	case *array.Float32:
		return column.CheckedFloat(float64(a.Value(0)))
	case *array.Float64:
		return column.CheckedFloat(a.Value(0))
	case *array.String:
		return column.StringValue(string([]byte(a.Value(0)))), nil
	case *array.LargeString:
		return column.StringValue(string([]byte(a.Value(0)))), nil
	case *array.StringView:
		return column.StringValue(string([]byte(a.Value(0)))), nil
	case *array.Binary:
		return column.StringValue(string(a.Value(0))), nil
	case *array.LargeBinary:
		return column.StringValue(string(a.Value(0))), nil
	}
	return column.Value{}, fmt.Errorf("a value of type %v is no BOOL, INT, FLOAT or STRING", a.DataType())
}

// unionOffset returns the offset of a union's first value in its child.
func unionOffset(u array.Union) int64 {
	if d, ok := u.(*array.DenseUnion); ok {
		return int64(d.ValueOffset(0))
	}
	return 0
}
