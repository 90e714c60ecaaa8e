package storage

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Manifest says what a table consists of. It never changes. The name of the table is in the
// catalogue.
type Manifest struct {
	ID          string
	Home        string // home of the values: the id of the node that made the table
	Name        string // the table's first name; helps people if the catalogue is damaged
	Fields      []column.Field
	HasDict     []bool           // indexed by column
	Chunks      []int            // the numbers in the keys of the chunks
	Rows        []int            // the rows of each chunk, never 0
	Stats       [][]column.Stats // indexed by column, then chunk
	TotalRows   int64            // rows
	Distributed bool             // over several nodes: this node need not have all chunks

	Declared  []sqltype.Declaration // indexed by column; may be nil
	Legacy    bool                  // the manifest is written without kinds
	HasBinary bool                  // an array is column.UUIDs or column.Decimals
	Leaves    []shapes.Leaf         // what the last of the Fields are
	Schema    *Schema               // the table's first schema; nil without constraints or defaults
	SortedBy  []int                 // the columns by which the rows were sorted, or nil
	Bases     Bases                 // nil unless the chunks are patches on the homes of others
}

// MaxBoundLen is the length up to which strings are stored as the minimum or maximum of a chunk.
const MaxBoundLen = 256

// NewManifest returns the manifest of the chunks, or an error if they do not make a table.
func NewManifest(id, home, name string, fields []column.Field, dicts []*column.Dict, chunks map[int]*ChunkInfo) (*Manifest, error) {
	if len(dicts) != len(fields) {
		return nil, fmt.Errorf("%d columns, but %d dictionaries", len(fields), len(dicts))
	}
	m := &Manifest{
		ID: id, Home: home, Name: name,
		Fields: slices.Clone(fields), HasDict: make([]bool, len(fields)), Stats: make([][]column.Stats, len(fields)),
	}
	for i, f := range fields {
		if !utf8.ValidString(f.Name) {
			return nil, fmt.Errorf("the name of column %d is not UTF-8: %q", i, f.Name)
		}
		m.HasDict[i] = dicts[i] != nil
	}
	for i, seq := range slices.Sorted(maps.Keys(chunks)) {
		if seq != i {
			return nil, fmt.Errorf("chunk %d is missing", i)
		}
		c := chunks[seq]
		if err := c.check(fields, dicts); err != nil {
			return nil, Wrap(Error{Op: "check", Chunk: seq}, err)
		}
		if c.Rows > 0 {
			m.add(seq, c)
		}
	}
	return m, nil
}

// NewPartialManifest returns a manifest of the chunks that one of several nodes has loaded. A
// column has a dictionary if some arrays have codes.
func NewPartialManifest(id, home, name string, fields []column.Field, chunks map[int]*ChunkInfo) (*Manifest, error) {
	m := &Manifest{
		ID: id, Home: home, Name: name, Fields: fields,
		HasDict: make([]bool, len(fields)), Stats: make([][]column.Stats, len(fields)), Distributed: true,
	}
	for _, seq := range slices.Sorted(maps.Keys(chunks)) {
		c := chunks[seq]
		if len(c.columns) != len(fields) {
			return nil, Wrap(Error{Op: "check", Chunk: seq}, fmt.Errorf("%d arrays for %d columns", len(c.columns), len(fields)))
		}
		for i, a := range c.columns {
			m.HasDict[i] = m.HasDict[i] || a.coded
		}
		if c.Rows > 0 {
			m.add(seq, c)
		}
	}
	return m, nil
}

// CheckArray returns an error if an array does not match the manifest at chunk i and column col.
func (m *Manifest) CheckArray(a *column.Array, i, col int) error {
	if want := m.Fields[col].Type; a.Type != want || a.N != m.Rows[i] {
		return fmt.Errorf("%w: %d values of %v in place of %d of %v", ErrCorrupt, a.N, a.Type, m.Rows[i], want)
	}
	return nil
}

func (m *Manifest) add(seq int, c *ChunkInfo) {
	m.Chunks = append(m.Chunks, seq)
	m.Rows = append(m.Rows, c.Rows)
	m.TotalRows += int64(c.Rows)
	m.HasBinary = m.HasBinary || c.hasBinary
	for i, a := range c.columns {
		m.Stats[i] = append(m.Stats[i], a.stats)
	}
}

// bound returns a minimum or maximum as the manifest stores it. For long strings, and for floats
// that are no numbers, it returns NULL, which means that the bound is unknown.
func bound(v column.Value) column.Value {
	if len(v.Str) > MaxBoundLen || math.IsNaN(v.Float) || math.IsInf(v.Float, 0) {
		return column.Null(v.Type)
	}
	v.Str = strings.Clone(v.Str)
	return v
}

// A manifest is written as a frame with this payload. Numbers are varints, and strings follow their
// length.
//
//	id, home, name (see detailsMark), whether it is spread over nodes (0 or 1)
//	number of chunks, and of each: its number, less that of the one before, and its rows
//	number of columns, and of each: name, type, 1 if it has a dictionary or 1 more than the number
//	  of its TimeForm if it has one, else 0, and of each chunk: nulls, distinct values, least and
//	  greatest value
//	from format 4 on, what appendKinds writes
//	from format 7 on, what appendLeaves writes
//	if there is a Schema: 1 more than the number of columns, and what appendSchema writes
//	if it has fields: 2 more than the number of columns, and what appendFields writes
//
// A type is its SQL name. A minimum or maximum is 0 if it is unknown. Otherwise it is 1 and the
// value: a signed varint for BOOL and INT, eight bytes for FLOAT, a string for STRING.

// Encode returns the manifest as a frame.
func (m *Manifest) Encode() []byte {
	var b []byte
	for _, s := range []string{m.ID, m.Home, m.Name} {
		b = codec.AppendText(b, s)
	}
	b = codec.AppendFlag(b, m.Distributed)
	b = binary.AppendUvarint(b, uint64(len(m.Chunks)))
	last := 0
	for i, seq := range m.Chunks {
		b = binary.AppendUvarint(b, uint64(seq-last))
		b = binary.AppendUvarint(b, uint64(m.Rows[i]))
		last = seq
	}
	b = binary.AppendUvarint(b, uint64(len(m.Fields)))
	for i, f := range m.Fields {
		b = codec.AppendText(codec.AppendText(b, f.Name), f.Type.String())
		b = binary.AppendUvarint(b, uint64(m.strings(i)))
		for _, s := range m.Stats[i] {
			b = binary.AppendUvarint(b, uint64(s.Nulls))
			b = binary.AppendUvarint(b, uint64(s.Distinct))
			b = appendBound(appendBound(b, s.Min), s.Max)
		}
	}
	b = m.appendLeaves(m.appendKinds(b))
	if m.Schema != nil {
		b = appendSchema(appendCount(b, len(m.Fields)+1), m.Schema)
	}
	if fields := m.taggedFields(); len(fields) > 0 {
		b = appendFields(appendCount(b, len(m.Fields)+2), fields)
	}
	if m.Typed() {
		return column.AppendTypedManifest(nil, b)
	}
	return column.AppendFrame(nil, column.KindManifest, b)
}

// strings returns the number that says how a STRING column is stored.
func (m *Manifest) strings(col int) int {
	if m.HasDict[col] {
		return 1
	}
	f := m.timeForm(col)
	return min(int(f), 1) + int(f)
}

// timeForm returns the form of the times in a column if all its chunks have it, or no values.
// Otherwise it returns 0.
func (m *Manifest) timeForm(col int) (form column.TimeForm) {
	for i, s := range m.Stats[col] {
		if s.Nulls < int64(m.Rows[i]) {
			if s.Time == 0 || form != 0 && form != s.Time {
				return 0
			}
			form = s.Time
		}
	}
	return form
}

func appendBound(b []byte, v column.Value) []byte {
	b = codec.AppendFlag(b, v.Valid)
	switch {
	case !v.Valid:
		return b
	case v.Type == column.Float:
		return binary.LittleEndian.AppendUint64(b, math.Float64bits(v.Float))
	case v.Type == column.String:
		return codec.AppendText(b, v.Str)
	}
	return binary.AppendVarint(b, v.Int)
}

// ReadManifest reads the bytes of a manifest. Its errors wrap ErrCorrupt or ErrVersion.
func ReadManifest(frame []byte) (*Manifest, error) {
	payload, err := column.ReadFrame(frame, column.KindManifest)
	if err != nil {
		return nil, err
	}
	r := manifestReader{codec.Reader{B: payload}}
	m := r.manifest()
	if err := r.End(); err != nil {
		return nil, fmt.Errorf("read manifest: %w", undecodable(err))
	}
	return m, nil
}

// manifestReader reads the payload of a manifest.
type manifestReader struct{ codec.Reader }

func (r *manifestReader) manifest() *Manifest {
	m := &Manifest{ID: r.Text(), Home: r.Text(), Name: r.Text(), Distributed: r.Flag()}
	chunks := r.Count(MaxChunks)
	last := 0
	for i := 0; i < chunks && r.Err == nil; i++ {
		step := r.Count(MaxChunks)
		if i > 0 && step == 0 || last+step > MaxChunks {
			r.Failf("chunk %d after chunk %d", last+step, last)
		}
		last += step
		rows := r.Count(math.MaxInt32)
		if rows == 0 {
			r.Failf("chunk %d is empty", last)
		}
		m.Chunks, m.Rows, m.TotalRows = append(m.Chunks, last), append(m.Rows, rows), m.TotalRows+int64(rows)
	}
	columns := r.Count(len(r.B))
	if columns == 0 && chunks > 0 {
		r.Failf("rows without columns")
	}
	for i := 0; i < columns && r.Err == nil; i++ {
		r.column(m)
	}
	r.kinds(m)
	m.takeDetails()
	return m
}

func (r *manifestReader) column(m *Manifest) {
	name, t := r.Text(), r.storageType()
	m.Fields = append(m.Fields, column.Field{Name: name, Type: t})
	strings := r.Count(math.MaxUint8)
	m.HasDict = append(m.HasDict, strings == 1)
	form := column.TimeForm(max(strings, 1) - 1)
	if form != 0 && (!form.Valid() || t != column.String) {
		r.Failf("column %s has times of form %d", name, form)
	}
	stats := make([]column.Stats, 0, min(len(m.Rows), len(r.B)))
	for i := 0; i < len(m.Rows) && r.Err == nil; i++ {
		stats = append(stats, column.Stats{
			Time: form,
			Rows: int64(m.Rows[i]), Nulls: int64(r.Count(m.Rows[i])), Distinct: int64(r.Count(math.MaxInt)),
			Min: r.bound(t), Max: r.bound(t),
		})
	}
	m.Stats = append(m.Stats, stats)
}

func (r *manifestReader) bound(t column.Type) column.Value {
	v := column.Null(t)
	if !r.Flag() {
		return v
	}
	v.Valid = true
	switch t {
	case column.String:
		v.Str = r.Text()
	case column.Float:
		v.Float = math.Float64frombits(r.Uint64())
	default:
		v.Int = r.Varint()
	}
	return v
}
