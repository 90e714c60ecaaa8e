package wire

import (
	"bytes"
	"encoding/binary"
	"io"
	"math"
	"math/rand/v2"
	"runtime/metrics"
	"slices"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/flight"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// written are the messages that a Flight writer has sent.
type written []*flight.FlightData

func (w *written) Send(d *flight.FlightData) error {
	*w = append(*w, &flight.FlightData{DataHeader: bytes.Clone(d.DataHeader), DataBody: bytes.Clone(d.DataBody)})
	return nil
}

// parameters returns a row with parameters of a statement, as another program sends it.
func parameters(t testing.TB, o ...ipc.Option) written {
	t.Helper()
	union := arrow.DenseUnionOf([]arrow.Field{{Name: "n", Type: arrow.PrimitiveTypes.Int64}, {Name: "s", Type: arrow.BinaryTypes.String}}, []arrow.UnionTypeCode{0, 1})
	about := arrow.NewMetadata([]string{"from"}, []string{"somebody"})
	schema := arrow.NewSchema([]arrow.Field{
		{Name: "1", Type: arrow.PrimitiveTypes.Int64, Metadata: about}, {Name: "2", Type: arrow.BinaryTypes.LargeString},
		{Name: "3", Type: union}, {Name: "4", Type: arrow.BinaryTypes.StringView}, {Name: "5", Type: arrow.Null},
	}, &about)
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema)
	defer b.Release()
	b.Field(0).(*array.Int64Builder).Append(7)
	b.Field(1).(*array.LargeStringBuilder).Append("a text that is longer than a few bytes")
	b.Field(2).(*array.DenseUnionBuilder).Append(1)
	b.Field(2).(*array.DenseUnionBuilder).Child(1).(*array.StringBuilder).Append("text")
	b.Field(3).(*array.StringViewBuilder).Append("a text that does not fit into its view")
	b.Field(4).AppendNull()
	var out written
	w := flight.NewRecordWriter(&out, append(o, ipc.WithSchema(schema))...)
	if err := w.Write(b.NewRecordBatch()); err != nil {
		t.Fatal(err)
	}
	return out
}

// foreign is the stream of another program.
type foreign struct {
	flight.FlightService_DoPutServer
	frames []frame
}

func (f *foreign) RecvMsg(m any) error {
	if len(f.frames) == 0 {
		return io.EOF
	}
	*m.(*frame), f.frames = f.frames[0], f.frames[1:]
	return nil
}

// readForeign reads messages like the server of Flight SQL, and then every value of their records.
func readForeign(frames ...frame) (values []string, err error) {
	r, err := flight.NewRecordReader(&externalPut{FlightService_DoPutServer: &foreign{frames: frames[1:]}, first: &frames[0]}, ipc.WithDelayReadSchema(true))
	if err != nil {
		return nil, err
	}
	defer r.Release()
	for r.Next() {
		if rec := r.RecordBatch(); rec.NumRows() > 0 {
			for _, c := range rec.Columns() {
				values = append(values, c.ValueStr(0))
			}
		}
	}
	return values, r.Err()
}

func TestParametersOfOtherProgramsCome(t *testing.T) {
	m := parameters(t)
	values, err := readForeign(frame{header: m[0].DataHeader}, frame{header: m[1].DataHeader, body: [][]byte{m[1].DataBody}})
	if err != nil || len(values) != 5 || values[0] != "7" {
		t.Errorf("%q, %v", values, err)
	}
}

// A compressed column contains its own length, and readers trust it.
func TestCompressedParametersAreRefused(t *testing.T) {
	m := parameters(t, ipc.WithZstd())
	binary.LittleEndian.PutUint64(m[1].DataBody, 1<<40)
	if values, err := readForeign(frame{header: m[0].DataHeader}, frame{header: m[1].DataHeader, body: [][]byte{m[1].DataBody}}); err == nil {
		t.Errorf("%q", values)
	}
}

// readsCheaply checks that reading the messages of another program takes little more memory than
// their size.
func readsCheaply(t *testing.T, schema, header, body []byte) {
	before := allocated()
	func() {
		defer func() { _ = recover() }() // like the server
		readForeign(frame{header: schema}, frame{header: header, body: [][]byte{body}})
	}()
	if n, in := allocated()-before, len(schema)+len(header)+len(body); n > uint64(1<<20+100*in) {
		t.Errorf("%d bytes are taken to read %d", n, in)
	}
}

// Random bytes, numbers and offsets are replaced.
func TestDamagedParametersTakeNoMemory(t *testing.T) {
	m := parameters(t)
	for seed := range testsize.Of[uint64](2000, 20000, 20000) {
		r := rand.New(rand.NewPCG(seed, seed))
		damaged := func(b []byte) []byte {
			b = bytes.Clone(b)
			for range r.IntN(4) {
				at, from := r.IntN(len(b)/4)*4, r.IntN(len(b)/4)*4
				switch r.IntN(3) {
				case 0:
					b[at] = byte(r.IntN(256))
				case 1:
					binary.LittleEndian.PutUint32(b[at:], math.MaxInt32)
				case 2:
					copy(b[at:at+4], b[from:])
				}
			}
			return b
		}
		readsCheaply(t, damaged(m[0].DataHeader), damaged(m[1].DataHeader), damaged(m[1].DataBody))
	}
}

func FuzzForeign(f *testing.F) {
	for _, o := range [][]ipc.Option{nil, {ipc.WithZstd()}, {ipc.WithLZ4()}} {
		m := parameters(f, o...)
		f.Add(m[0].DataHeader, m[1].DataHeader, m[1].DataBody)
	}
	f.Fuzz(readsCheaply)
}

// allocated returns the number of bytes that the process has allocated so far.
func allocated() uint64 {
	s := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}

func TestNestedColumnsAndDictionariesOfOtherProgramsAreLimited(t *testing.T) {
	coded := &arrow.DictionaryType{IndexType: arrow.PrimitiveTypes.Int8, ValueType: arrow.BinaryTypes.String}
	deep := arrow.DataType(arrow.Null)
	for range maxDepth {
		deep = arrow.ListOf(deep)
	}
	for _, c := range []struct {
		typ     arrow.DataType
		columns int
		ok      bool
	}{{deep, 1, true}, {arrow.ListOf(deep), 1, false}, {arrow.ListOf(coded), 1, false}, {coded, 3, true}, {coded, 4, false}} {
		schema := arrow.NewSchema(slices.Repeat([]arrow.Field{{Type: c.typ}}, c.columns), nil)
		b := array.NewRecordBuilder(memory.DefaultAllocator, schema)
		var out written
		w := flight.NewRecordWriter(&out, ipc.WithSchema(schema))
		for _, letter := range []byte("ab") { // the second dictionary replaces the first
			for _, f := range b.Fields() {
				if d, ok := f.(*array.BinaryDictionaryBuilder); ok {
					d.ResetFull()
					_ = d.Append(bytes.Repeat([]byte{letter}, 1<<20))
				}
			}
			_ = w.Write(b.NewRecordBatch()) // it sends the schema before it refuses deep columns
		}
		var frames []frame
		for _, m := range out {
			frames = append(frames, frame{header: m.DataHeader, body: [][]byte{m.DataBody}})
		}
		if _, err := readForeign(frames...); (err == nil) != c.ok {
			t.Errorf("%d of %.40v: %v", c.columns, c.typ, err)
		}
	}
}
