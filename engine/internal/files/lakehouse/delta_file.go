package lakehouse

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// deltaFile is the Summary of a file of a Delta table.
type deltaFile struct {
	add       *addFile
	schema    *deltaSchema
	partition map[int]column.Value
}

func (f *deltaFile) parsePartition() (err error) {
	for _, col := range f.schema.partitions {
		field := f.schema.fields[col]
		f.partition[col] = column.Null(field.Type.Storage)
		for name, text := range f.add.PartitionValues {
			if !strings.EqualFold(name, f.schema.physical[col]) || text == "" || text == "__HIVE_DEFAULT_PARTITION__" {
				continue
			}
			if f.partition[col], err = ParseValue(text, field.Type); err != nil {
				return fmt.Errorf("%q is no value of the partition column %s, which is %v", text, field.Name, field.Type)
			}
		}
	}
	return nil
}

func (f *deltaFile) MayHave(int, column.Value) bool { return true }

func (f *deltaFile) Bounds(col int) Bounds {
	field := f.schema.fields[col]
	if v, ok := f.partition[col]; ok {
		b := Bounds{NoNulls: v.Valid, AllNulls: !v.Valid}
		if field.Unit != 0 {
			v = timeNumber(v.Str, field.Unit)
		}
		b.Min, b.Max = v, v
		return b
	}
	// Writers round the bounds of floats and decimals, and NaN is NULL here.
	if field.Type.IsNested() || field.Type.Storage == column.Float || !jsontext.Valid(f.add.Stats) {
		return Bounds{}
	}
	stat := func(name string) string { return member(member(f.add.Stats, name), f.schema.physical[col]) }
	nulls, lo, hi := stat("nullCount"), stat("minValues"), stat("maxValues")
	b := Bounds{NoNulls: nulls == "0", AllNulls: nulls != "" && nulls == member(f.add.Stats, "numRecords")}
	switch {
	case field.Type.Storage == column.Int:
		b.Min, b.Max = intBound(lo), intBound(hi)
	case !strings.HasPrefix(lo, `"`) || !strings.HasPrefix(hi, `"`):
	case field.Unit != 0:
		b.Min, b.Max = timeNumber(jsontext.Text(lo), field.Unit), timeNumber(jsontext.Text(hi), field.Unit)
		b.Min.Int -= int64(60 * times.Second / field.Unit) // the offsets of old time zones lack their seconds
		b.Max.Int += int64(60 * times.Second / field.Unit) // timestamps are also truncated to milliseconds
	case field.Type.IsOnly(column.String):
		b.Min, b.Max = column.StringValue(safePrefix(jsontext.Text(lo))), column.StringValue(safePrefix(jsontext.Text(hi))+"\xff")
	}
	return b
}

// safePrefix returns a bound without what a writer may have put at its end when it cut it: a high
// character, or a replacement for half of one.
func safePrefix(bound string) string { return strings.TrimRight(bound, "?\x7f\ufffd\U0010ffff") }

// member returns the JSON of a member of an object, or "".
func member(object, name string) string {
	if !strings.HasPrefix(object, "{") {
		return ""
	}
	for label, value := range jsontext.Members(object) {
		if jsontext.Text(label) == name {
			return value
		}
	}
	return ""
}

func intBound(text string) column.Value {
	n, err := strconv.ParseInt(text, 10, 64)
	return column.Value{Type: column.Int, Int: n, Valid: err == nil}
}

// timeNumber returns the number of a date or a timestamp in a unit, or NULL.
func timeNumber(text string, unit times.Unit) column.Value {
	t, isTime := sqltype.Timestamp.Time(text)
	n, ok := unit.Number(t)
	return column.Value{Type: column.Int, Int: n, Valid: isTime && ok}
}
