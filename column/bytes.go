package column

import (
	"encoding/base64"
	"fmt"
	"strconv"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/files/arrowipc"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/times"
)

// Keys of the schema metadata of an array's Arrow IPC stream.
const (
	metaType     = "eau2.type"     // name of the Type
	metaCodes    = "eau2.codes"    // "true": the values are codes into a dictionary kept elsewhere
	metaMin      = "eau2.min"      // least value, as formatStat writes it; missing if not known
	metaMax      = "eau2.max"      // greatest value
	metaDistinct = "eau2.distinct" // estimate of the distinct values
	metaTime     = "eau2.time"     // number of the TimeForm, if the values are times
	metaTimes    = "eau2.times"    // Stats.Times in base64
)

// AppendBytes appends a to dst as a frame of KindArray. The payload is an Arrow IPC stream of one
// record batch with one column, and a second for Forms.
// The codes of a dictionary layout are stored as plain unsigned
// integers, without the dictionary. In memory and in a mapped file, a frame should begin at an
// address that is a multiple of 64. A nested array is packed at once, with its dictionaries.
func (a *Array) AppendBytes(dst []byte) ([]byte, error) {
	if a.Layout.IsNested() {
		return a.appendNested(dst)
	}
	return a.appendFlat(dst)
}

// metadata returns that of the schema of a.
func (a *Array) metadata() (keys, vals []string) {
	keys = []string{metaType, metaDistinct}
	vals = []string{a.Type.String(), strconv.FormatInt(a.Stats.Distinct, 10)}
	if a.Layout >= Code8 && a.Layout <= Code32 {
		keys, vals = append(keys, metaCodes), append(vals, "true")
	}
	if a.Stats.Time != 0 {
		keys, vals = append(keys, metaTime), append(vals, strconv.Itoa(int(a.Stats.Time)))
	}
	if a.Stats.Times != nil {
		keys, vals = append(keys, metaTimes), append(vals, base64.StdEncoding.EncodeToString(a.Stats.Times.Append(nil)))
	}
	if a.Stats.Min.Valid {
		keys, vals = append(keys, metaMin), append(vals, formatStat(a.Stats.Min))
	}
	if a.Stats.Max.Valid {
		keys, vals = append(keys, metaMax), append(vals, formatStat(a.Stats.Max))
	}
	return keys, vals
}

func (a *Array) appendFlat(dst []byte) ([]byte, error) {
	t, name := a.Layout.ArrowType(), "value"
	switch a.Layout {
	case Code8, Code16, Code32:
		t, name = a.Layout.codeType(), "code"
	case Plain:
		t = textType(a.Data)
	}
	meta := arrow.NewMetadata(a.metadata())
	fields, columns := []arrow.Field{{Name: name, Type: t, Nullable: true}}, []arrow.Array{a.arrow(t)}
	defer columns[0].Release()
	if a.Forms != nil {
		forms := (&Array{Layout: Int8, N: a.N, I8: a.Forms}).Arrow()
		defer forms.Release()
		fields, columns = append(fields, arrow.Field{Name: "form", Type: forms.DataType()}), append(columns, forms)
	}
	dst, at := beginFrame(dst)
	dst, err := arrowipc.AppendStream(dst, arrow.NewSchema(fields, &meta), columns...)
	if err != nil {
		return nil, fmt.Errorf("write array: %w", err)
	}
	endFrame(dst[at:], KindArray)
	return dst, nil
}

// textType returns the Arrow type for text. Other tools expect valid UTF-8 in an Arrow string.
func textType(text []byte) arrow.DataType {
	if utf8.Valid(text) {
		return arrow.BinaryTypes.String
	}
	return arrow.BinaryTypes.Binary
}

// ReadArray reads the frame b, which Array.AppendBytes or AppendPacked wrote. An array with codes
// needs their dictionary d. Unless it was packed, the array points into b, which must not change
// afterwards. The error wraps ErrCorrupt or ErrVersion.
func ReadArray(b []byte, d *Dict) (*Array, error) {
	a, err := new(Unpacker).Array(b, nil)
	if err != nil {
		return nil, err
	}
	if err := a.SetDict(d); err != nil {
		return nil, fmt.Errorf("read array: %w", err)
	}
	return a, nil
}

func (r *batch) array() (*Array, error) {
	if len(r.columns) == 0 {
		return nil, fmt.Errorf("%w: no column", ErrCorrupt)
	}
	a := &Array{N: r.rows}
	if err := a.setType(r); err != nil {
		return nil, err
	}
	if err := a.setStats(r); err != nil {
		return nil, err
	}
	if err := a.setBuffers(&r.columns[0]); err != nil {
		return nil, err
	}
	return a, a.setForms(r.columns[1:])
}

// setForms sets Forms to the only one of the other columns, if the array has several forms.
func (a *Array) setForms(others []batchColumn) (err error) {
	if !a.HasNumbers() || a.Stats.Times == nil || len(a.Stats.Times.Forms) < 2 {
		if len(others) > 0 {
			return fmt.Errorf("%w: %d columns instead of one", ErrCorrupt, 1+len(others))
		}
		return nil
	}
	if len(others) != 1 || others[0].typ != arrow.INT8 {
		return fmt.Errorf("%w: times without their forms", ErrCorrupt)
	}
	codes := others[0].buffers[1]
	if a.Forms, err = values[int8](codes, a.N); err == nil && int(maxCode(codes[:a.N])) >= len(a.Stats.Times.Forms) {
		err = fmt.Errorf("%w: a time of an unknown form", ErrCorrupt)
	}
	return err
}

// stored is the type of an array's values, as given by its bytes.
type stored struct {
	typ   Type
	arrow arrow.Type
	codes bool
}

var storedLayouts = map[stored]Layout{
	{Bool, arrow.BOOL, false}:     Bits,
	{Int, arrow.INT8, false}:      Int8,
	{Int, arrow.INT16, false}:     Int16,
	{Int, arrow.INT32, false}:     Int32,
	{Int, arrow.INT64, false}:     Int64,
	{Float, arrow.FLOAT64, false}: Float64,
	{String, arrow.INT8, false}:   Int8,
	{String, arrow.INT16, false}:  Int16,
	{String, arrow.INT32, false}:  Int32,
	{String, arrow.INT64, false}:  Int64,
	{String, arrow.UINT8, true}:   Code8,
	{String, arrow.UINT16, true}:  Code16,
	{String, arrow.UINT32, true}:  Code32,
	{String, arrow.STRING, false}: Plain,
	{String, arrow.BINARY, false}: Plain,

	{String, arrow.FIXED_SIZE_BINARY, false}: UUIDs,
}

// setType sets the type and the layout.
func (a *Array) setType(r *batch) (err error) {
	name, _ := r.get(metaType)
	if a.Type, err = ParseType(name); err != nil {
		return fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	codes, _ := r.get(metaCodes)
	id := r.columns[0].typ
	layout, ok := storedLayouts[stored{a.Type, id, codes == "true"}]
	if !ok {
		return fmt.Errorf("%w: values of Arrow type %v in a column of type %v", ErrCorrupt, id, a.Type)
	}
	a.Layout = layout
	return nil
}

// setStats sets the statistics.
func (a *Array) setStats(r *batch) (err error) {
	a.Stats = Stats{Rows: int64(a.N), Nulls: int64(r.columns[0].nulls)}
	if a.Stats.Min, err = parseStat(a.Type, r, metaMin); err != nil {
		return err
	}
	if a.Stats.Max, err = parseStat(a.Type, r, metaMax); err != nil {
		return err
	}
	text, _ := r.get(metaDistinct)
	if a.Stats.Distinct, err = strconv.ParseInt(text, 10, 64); err != nil {
		return fmt.Errorf("%w: %s: %w", ErrCorrupt, metaDistinct, err)
	}
	if text, ok := r.get(metaTimes); ok {
		b, err := base64.StdEncoding.DecodeString(text)
		notes := &codec.Reader{B: b, Err: err}
		a.Stats.Times = times.ReadNotes(notes)
		if notes.End() != nil {
			return fmt.Errorf("%w: %s: %w", ErrCorrupt, metaTimes, notes.End())
		}
	}
	if text, ok := r.get(metaTime); a.HasNumbers() && (ok || a.Stats.Times == nil || a.Stats.Times.Unit == 0) {
		form, err := strconv.ParseUint(text, 10, 8)
		if a.Stats.Time = TimeForm(form); err != nil || !a.Stats.Time.Valid() || a.Stats.Time.PerSecond() == 0 {
			return fmt.Errorf("%w: %s: %q", ErrCorrupt, metaTime, text)
		}
	}
	return nil
}

// formatStat returns v as SQL prints it, but strings as Go quotes them.
func formatStat(v Value) string {
	if v.Type == String {
		return strconv.Quote(v.Str) // metadata must be UTF-8
	}
	return v.String()
}

func parseStat(t Type, r *batch, key string) (Value, error) {
	text, ok := r.get(key)
	if !ok {
		return Null(t), nil
	}
	v, err := parseValue(t, text)
	if err != nil {
		return Value{}, fmt.Errorf("%w: %s: %w", ErrCorrupt, key, err)
	}
	return v, nil
}

// parseValue reads what formatStat wrote.
func parseValue(t Type, text string) (v Value, err error) {
	v = Value{Type: t, Valid: true}
	switch t {
	case Bool:
		var b bool
		b, err = strconv.ParseBool(text)
		v = BoolValue(b)
	case Int:
		v.Int, err = strconv.ParseInt(text, 10, 64)
	case Float:
		v.Float, err = strconv.ParseFloat(text, 64)
	case String:
		v.Str, err = strconv.Unquote(text)
	}
	return v, err
}

// setBuffers makes the slices of a point into the buffers.
func (a *Array) setBuffers(c *batchColumn) (err error) {
	if a.Stats.Nulls > 0 {
		if a.Valid, err = first(c.buffers[0], (a.N+7)/8); err != nil {
			return err
		}
	}
	switch a.Layout {
	case Bits:
		a.Bits, err = first(c.buffers[1], (a.N+7)/8)
	case Int8:
		a.I8, err = values[int8](c.buffers[1], a.N)
	case Int16:
		a.I16, err = values[int16](c.buffers[1], a.N)
	case Int32:
		a.I32, err = values[int32](c.buffers[1], a.N)
	case Int64:
		a.I64, err = values[int64](c.buffers[1], a.N)
	case Float64:
		a.F64, err = values[float64](c.buffers[1], a.N)
	case Code8:
		a.C8, err = values[uint8](c.buffers[1], a.N)
	case Code16:
		a.C16, err = values[uint16](c.buffers[1], a.N)
	case Code32:
		a.C32, err = values[uint32](c.buffers[1], a.N)
	case Plain:
		a.Off, a.Data, err = textBuffers(c, a.N)
	case UUIDs:
		a.Data, err = first(c.buffers[1], a.N*len(uuid{}))
	}
	return err
}

// textBuffers returns the offsets and the text of n strings. It checks that the offsets stay within
// the text.
func textBuffers(c *batchColumn, n int) (off []int32, text []byte, err error) {
	if n == 0 {
		return []int32{0}, []byte{}, nil
	}
	if off, err = values[int32](c.buffers[1], n+1); err != nil {
		return nil, nil, err
	}
	if off[0] != 0 || !kernel.Ascending(off) {
		return nil, nil, fmt.Errorf("%w: offsets do not ascend", ErrCorrupt)
	}
	text, err = first(c.buffers[2], int(off[n]))
	return off, text, err
}

// SetDict sets the dictionary of an array that was read from bytes, if it has codes. Unless d has
// all of them, the error wraps ErrCorrupt.
func (a *Array) SetDict(d *Dict) error {
	var top uint32
	switch a.Layout {
	case Code8:
		top = uint32(maxCode(a.C8))
	case Code16:
		top = uint32(maxCode(a.C16))
	case Code32:
		top = maxCode(a.C32)
	default:
		return nil
	}
	if d == nil {
		return fmt.Errorf("%w: the array has codes, but its column has no dictionary", ErrCorrupt)
	}
	if int64(top) >= int64(d.Len()) {
		return fmt.Errorf("%w: code %d, but the dictionary has %d strings", ErrCorrupt, top, d.Len())
	}
	a.Dict = d
	return nil
}
