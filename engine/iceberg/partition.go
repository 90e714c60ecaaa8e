package iceberg

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/murmur3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

type partitionSpec struct {
	ID     int32 `json:"spec-id"`
	Fields []partitionField
}

type partitionField struct {
	ID        int32  `json:"field-id"`  // 0 if version 1 has left it out
	Source    *int32 `json:"source-id"` // nil for a transform of several columns
	Transform transform
}

func (p partitionField) isOf(id int32) bool { return p.Source != nil && *p.Source == id }

// transform makes a partition value of a column. One that is unknown prunes nothing.
type transform struct {
	name  string
	width int64 // the parameter of bucket and truncate
}

func (t *transform) UnmarshalText(text []byte) error {
	name, width, _ := strings.Cut(strings.ToLower(string(text)), "[")
	n, err := strconv.ParseInt(strings.TrimSuffix(width, "]"), 10, 32)
	if name != "bucket" && name != "truncate" || err == nil && n > 0 {
		t.name, t.width = name, n
	}
	return nil
}

const maxPartitionFields = 256

func (m *metadata) findSpec(id int32) (*partitionSpec, error) {
	i := slices.IndexFunc(m.Specs, func(s partitionSpec) bool { return s.ID == id })
	if i < 0 {
		return nil, fmt.Errorf("the table has no partition spec %d", id)
	} else if len(m.Specs[i].Fields) > maxPartitionFields {
		return nil, fmt.Errorf("the table has more than %d partition fields", maxPartitionFields)
	}
	return &m.Specs[i], nil
}

// order returns where the fields are in partition tuples that have fields with these ids, or -1 for
// a void field that they lack. Version 1 did not keep the ids, but the order.
func (s *partitionSpec) order(ids []int32) (order []int, _ error) {
	complete := true
	for _, f := range s.Fields {
		at := slices.Index(ids, f.ID)
		order, complete = append(order, at), complete && (at >= 0 || f.Transform.name == "void")
	}
	if !complete && len(ids) != len(order) {
		return nil, fmt.Errorf("its partitions are not those of the partition spec %d", s.ID)
	}
	for i := 0; i < len(order) && !complete; i++ {
		order[i] = i
	}
	return order, nil
}

// identity returns the index of the field that has the values of a column, or -1.
func (s *partitionSpec) identity(id int32) int {
	return slices.IndexFunc(s.Fields, func(f partitionField) bool { return f.isOf(id) && f.Transform.name == "identity" })
}

func (s *partitionSpec) isUnpartitioned() bool {
	return !slices.ContainsFunc(s.Fields, func(f partitionField) bool { return f.Transform.name != "void" })
}

// keepsNulls reports whether the result is NULL exactly for NULL.
func (t transform) keepsNulls() bool {
	return slices.Contains([]string{"identity", "bucket", "truncate", "year", "month", "day", "hour"}, t.name)
}

// bounds returns the bounds of a column whose partition values are from lo to hi, or NULLs.
func (t transform) bounds(f *parquet.Field, lo, hi datum) (least, most column.Value) {
	switch t.name {
	case "identity":
		// Java has compared UUIDs as signed numbers.
		if f.Type.Sub != sqltype.UUID || bytes.Equal(lo, hi) {
			return lo.bound(f), hi.bound(f)
		}
	case "truncate":
		return lo.bound(f), t.endOfTruncated(f, hi)
	case "year", "month", "day", "hour":
		first, _ := lo.integer()
		last, _ := hi.integer()
		if first <= 0 { // old writers rounded some times before 1970 up
			first--
		}
		if len(lo) == 4 && len(hi) == 4 && f.Unit != 0 {
			least, most = t.start(first, f.Unit), t.start(last+1, f.Unit)
			most.Int--
		}
	}
	return least, most
}

// endOfTruncated returns an upper bound of the values that are truncated to d.
func (t transform) endOfTruncated(f *parquet.Field, d datum) column.Value {
	v := d.bound(f)
	switch {
	case !v.Valid:
	case f.Type.Storage == column.Int:
		v.Int += t.width - 1
		// The least numbers wrap around when they are truncated.
		v.Valid = v.Int > v.Int-t.width && (len(d) == 8 || v.Int <= math.MaxInt32)
	case f.Type.Of == column.Decimal:
		units, _ := d.units()
		v = decimalBound(units+t.width-1, f.Type)
	case f.Type.IsOnly(column.String):
		v.Str += "\xff" // sorts after every byte of UTF-8
	default:
		v.Valid = false
	}
	return v
}

// start returns the first time of the nth year, month, day or hour since 1970.
func (t transform) start(n int64, unit times.Unit) column.Value {
	const daySeconds = 24 * 3600
	seconds := n * 3600
	switch t.name {
	case "year":
		seconds = time.Date(1970+int(n), 1, 1, 0, 0, 0, 0, time.UTC).Unix()
	case "month":
		seconds = time.Date(1970, time.Month(1+n), 1, 0, 0, 0, 0, time.UTC).Unix()
	case "day":
		seconds = n * daySeconds
	}
	if unit == times.Day {
		return column.Value{Type: column.Int, Int: seconds / daySeconds, Valid: seconds%daySeconds == 0}
	}
	return product(seconds, int64(times.Second/unit))
}

// mayHave reports whether the partition values from lo to hi may be those of v.
func (t transform) mayHave(f *parquet.Field, lo, hi datum, v column.Value) bool {
	first, hasFirst := lo.integer()
	last, hasLast := hi.integer()
	if t.name != "bucket" || !hasFirst || !hasLast {
		return true
	}
	hash, ok := hashOf(f, v)
	bucket := int64(hash&math.MaxInt32) % t.width
	return !ok || bucket >= first && bucket <= last
}

// hashOf returns the hash of a value, by appendix B of the specification.
func hashOf(f *parquet.Field, v column.Value) (hash uint32, ok bool) {
	var b []byte
	switch t := f.Type; {
	case v.Type == column.Int && (t.Storage == column.Int || f.Unit >= times.Micro):
		b, ok = binary.LittleEndian.AppendUint64(nil, uint64(v.Int)), true
	case v.Type == column.Float && t.Of == column.Decimal:
		units := math.Round(v.Float * math.Pow10(int(t.Scale)))
		b, ok = shortest(binary.BigEndian.AppendUint64(nil, uint64(int64(units)))), math.Abs(units) < 1e15
	case v.Type == column.String && t.Sub == sqltype.UUID:
		id, isUUID := sqltype.ParseUUID(v.Str)
		b, ok = id[:], isUUID
	case v.Type == column.String && (t.IsOnly(column.String) || t.Sub == sqltype.Blob):
		b, ok = []byte(v.Str), true
	}
	return murmur3.Sum32(b), ok
}

// narrow returns the tighter of two bounds at each end. Any of them may be NULL.
func narrow(b lakehouse.Bounds, least, most column.Value) lakehouse.Bounds {
	if !least.Valid || !most.Valid {
		return b
	}
	if !b.Min.Valid || least.Compare(b.Min) > 0 {
		b.Min = least
	}
	if !b.Max.Valid || most.Compare(b.Max) < 0 {
		b.Max = most
	}
	return b
}

// hasNaN reports whether a field may have values that are NULL in eau2, but not in the metadata.
func hasNaN(f *parquet.Field) bool {
	return f.Type.Storage == column.Float && f.Type.Of != column.Decimal
}

// summarized returns the partition fields of which the manifest list has summaries.
func (m *manifest) summarized() []partitionField {
	if m.spec == nil || len(m.Partitions) != len(m.spec.Fields) {
		return nil
	}
	return m.spec.Fields
}

func (m *manifest) Bounds(col int) (b lakehouse.Bounds) {
	f := m.table.fields[col]
	for i, p := range m.summarized() {
		s := m.Partitions[i]
		if p.isOf(f.ID) && p.Transform.keepsNulls() {
			least, most := p.Transform.bounds(f, optional(s.Lower), optional(s.Upper))
			b = narrow(b, least, most)
			b.NoNulls = !s.HasNull && !hasNaN(f)
		}
	}
	return b
}

func (m *manifest) MayHave(col int, v column.Value) bool {
	f := m.table.fields[col]
	for i, p := range m.summarized() {
		if s := m.Partitions[i]; p.isOf(f.ID) && !p.Transform.mayHave(f, optional(s.Lower), optional(s.Upper), v) {
			return false
		}
	}
	return true
}

func (e *entry) Bounds(col int) (b lakehouse.Bounds) {
	f := e.table.fields[col]
	if f.Type.IsNested() {
		return b
	}
	b.Min, b.Max = transform{name: "identity"}.bounds(f, optional(e.File.Lower.of(f.ID)), optional(e.File.Upper.of(f.ID)))
	if f.Stored != nil && len(f.Stored) == 0 { // the name mapping may hide what the metrics describe
		b = lakehouse.Bounds{}
	} else if nulls := e.File.Nulls.of(f.ID); nulls != nil {
		b.NoNulls, b.AllNulls = *nulls == 0, *nulls == e.File.Rows && *nulls > 0 && !b.Min.Valid
	}
	for i, p := range e.spec.Fields {
		d := e.partition[i]
		if p.isOf(f.ID) && p.Transform.keepsNulls() {
			least, most := p.Transform.bounds(f, d, d)
			b = narrow(b, least, most)
			b.NoNulls, b.AllNulls = d != nil, d == nil
		}
	}
	b.NoNulls = b.NoNulls && !hasNaN(f)
	return b
}

func (e *entry) MayHave(col int, v column.Value) bool {
	f := e.table.fields[col]
	for i, p := range e.spec.Fields {
		if p.isOf(f.ID) && !p.Transform.mayHave(f, e.partition[i], e.partition[i], v) {
			return false
		}
	}
	return true
}
