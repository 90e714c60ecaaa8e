package remote

import (
	"context"
	"fmt"
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/flight"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// paramBytes is the memory reserved for the message with the values of parameters: columns, a row,
// and copies of both. A client may keep the node waiting for the end of that message.
const paramBytes = 8 << 20

// receive admits a statement, and calls read with n bytes reserved for the messages that it reads.
func (f *flightSQL) receive(ctx context.Context, n int64, what string, read func(context.Context, *server.Conn) error) (err error) {
	c := f.conn(ctx)
	ctx, end, err := c.Admit(ctx, 0)
	if err != nil {
		return c.LogFailure("", err)
	}
	defer func() { end(err) }()
	release, err := c.Reserve(n, what)
	if err != nil {
		return err
	}
	defer release()
	return read(ctx, c)
}

// readParams sets p.Args to the first row of values, and calls several if there are more.
func (f *flightSQL) readParams(ctx context.Context, p *statement.Prepared, r flight.MessageReader,
	several func(context.Context, *server.Conn, *paramRows) error) error {
	return f.receive(ctx, paramBytes, "the message with parameters", func(ctx context.Context, c *server.Conn) (err error) {
		rows := &paramRows{names: p.Names, records: r}
		if p.Args, err = rows.next(); err != nil {
			return err
		}
		if more, err := rows.more(); !more {
			return err
		}
		return several(ctx, c, rows)
	})
}

// paramRows reads the values of a statement's parameters.
type paramRows struct {
	names     []string
	records   flight.MessageReader
	row, rows int64 // the position in the current record, and its length
}

// more reports whether there is another row.
func (p *paramRows) more() (_ bool, err error) {
	defer function.Recover(&err, "reading what came", vector.Place{}) // the message may be garbled
	for p.row == p.rows {
		if !p.records.Next() {
			return false, p.records.Err()
		}
		p.row, p.rows = 0, p.records.RecordBatch().NumRows()
	}
	return true, nil
}

// next returns the next row, or nil.
func (p *paramRows) next() (args []syntax.Arg, err error) {
	defer function.Recover(&err, "reading what came", vector.Place{})
	if more, err := p.more(); !more {
		return nil, err
	}
	rec := p.records.RecordBatch()
	if int(rec.NumCols()) != len(p.names) {
		return nil, fmt.Errorf("%d values for %d parameters", rec.NumCols(), len(p.names))
	}
	for i, name := range p.names {
		from := i
		if at := rec.Schema().FieldIndices(name); name != "" && len(at) == 1 {
			from = at[0]
		}
		a := array.NewSlice(rec.Column(from), p.row, p.row+1)
		if u, ok := a.(array.Union); ok {
			a = array.NewSlice(u.Field(u.ChildID(0)), unionOffset(u), unionOffset(u)+1)
		} else if d, ok := a.(*array.Dictionary); ok && d.IsValid(0) {
			a = array.NewSlice(d.Dictionary(), int64(d.GetValueIndex(0)), int64(d.GetValueIndex(0))+1)
		}
		v, err := valueOfArrow(a)
		if err != nil {
			return nil, fmt.Errorf("parameter %d: %w", i+1, err)
		}
		kind := format.KindOfArrow(a.DataType())
		if id := a.DataType().ID(); v.Type == column.Float && (arrow.IsDecimal(id) || id == arrow.UINT64) {
			kind = sqltype.Numeric.Kind
		}
		args = append(args, syntax.Arg{Name: name, Value: v, Kind: kind})
	}
	p.row++
	return args, nil
}

// valueOfArrow returns the first value of an array.
func valueOfArrow(a arrow.Array) (column.Value, error) {
	// An array of type NULL claims to have values.
	if a.IsNull(0) || a.DataType().ID() == arrow.NULL {
		return column.Value{}, nil
	}
	switch a := a.(type) {
	case *array.Decimal128:
		return decimalOfUnits(a.Value(0).BigInt().String(), a.DataType())
	case *array.Decimal256:
		return decimalOfUnits(a.Value(0).BigInt().String(), a.DataType())
	case *array.Decimal64:
		return decimalOfUnits(fmt.Sprint(int64(a.Value(0))), a.DataType())
	case *array.Decimal32:
		return decimalOfUnits(fmt.Sprint(int32(a.Value(0))), a.DataType())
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
		n, _ := decimal.OfUnits(0, a.Value(0), 0)
		return nested.DecimalValue(n), nil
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
	return column.Value{}, fmt.Errorf("a value of type %v cannot be a parameter", a.DataType())
}

// decimalOfUnits returns the value of a decimal type of Arrow that has some units.
func decimalOfUnits(units string, t arrow.DataType) (column.Value, error) {
	v, ok := nested.ParseDecimal(fmt.Sprint(units, "e", -int64(t.(arrow.DecimalType).GetScale())))
	if !ok {
		return v, fmt.Errorf("a value of type %v is no DECIMAL of up to %d digits", t, decimal.MaxDigits)
	}
	return v, nil
}

// unionOffset returns the offset of a union's first value in its child.
func unionOffset(u array.Union) int64 {
	if d, ok := u.(*array.DenseUnion); ok {
		return int64(d.ValueOffset(0))
	}
	return 0
}
