package lakehouse

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ErrTooDeep is the error for a schema with too many types within each other.
var ErrTooDeep = fmt.Errorf("its columns are nested more than %d deep", sqltype.MaxDepth)

// StructOf returns the type of a struct.
func StructOf(fields []*parquet.Field) sqltype.Type {
	members := make([]sqltype.Member, len(fields))
	for i, f := range fields {
		members[i] = sqltype.Member{Name: f.Name, Type: f.Type}
	}
	return sqltype.StructOf(members...)
}

// CollectionOf returns the type of a list for an element, and that of a map for a key and a value.
func CollectionOf(children []*parquet.Field) sqltype.Type {
	if len(children) == 1 {
		return sqltype.ListOf(children[0].Type)
	}
	return sqltype.MapOf(children[0].Type, children[1].Type)
}

// DecimalOf returns the type with a name such as decimal(9, 2).
func DecimalOf(name string) (_ sqltype.Type, ok bool) {
	var p, s uint8
	_, err := fmt.Sscanf(strings.ReplaceAll(name, " ", ""), "decimal(%d,%d)", &p, &s)
	return sqltype.Decimal(int(p), int(s)), err == nil && s <= p && p > 0
}

// ParseValue returns a value in metadata as one of the Constants of a File.
func ParseValue(text string, t sqltype.Type) (column.Value, error) {
	switch {
	case t.Of == column.Decimal:
		n, _, ok := decimal.Parse(text)
		if !ok {
			return column.Value{}, strconv.ErrSyntax
		}
		return column.StringValue(string(n.AppendFixed(nil, int(t.Scale)))), nil
	case t.Storage == column.Int:
		n, err := strconv.ParseInt(text, 10, 64)
		return column.IntValue(n), err
	case t.Storage == column.Bool:
		b, err := strconv.ParseBool(text)
		return column.BoolValue(b), err
	case t.Storage == column.Float:
		x, err := strconv.ParseFloat(text, 64)
		if t.Sub == sqltype.Float32 {
			x = float64(float32(x))
		}
		if math.IsNaN(x) || math.IsInf(x, 0) {
			return column.Null(column.Float), err
		}
		return column.FloatValue(x), err
	case t.Of == column.Timestamp:
		at, ok := sqltype.Timestamp.Time(text)
		if !ok {
			return column.Value{}, strconv.ErrSyntax
		}
		return column.StringValue(time.Unix(at.Sec, int64(at.Nano)).UTC().Format(time.DateTime + ".999999999")), nil
	}
	return column.StringValue(text), nil
}
