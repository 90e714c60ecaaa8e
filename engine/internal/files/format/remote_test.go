package format

import (
	"bytes"
	"context"
	"io"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/internal/files/prefetch"
)

// slowServer is a prefetch.Source that answers after a latency in simulated time.
type slowServer struct {
	ctx     context.Context
	content []byte

	mu             sync.Mutex
	inFlight, most int // bytes
}

func (s *slowServer) Context() context.Context  { return s.ctx }
func (s *slowServer) Cached() []prefetch.Extent { return nil }

func (s *slowServer) Fetch(_ context.Context, p []byte, at int64) error {
	s.count(len(p))
	defer s.count(-len(p))
	time.Sleep(30 * time.Millisecond)
	copy(p, s.content[at:])
	return nil
}

func (s *slowServer) count(bytes int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inFlight += bytes
	s.most = max(s.most, s.inFlight)
}

// unsignedFiles returns files of 8 MB whose values must be read to find the type of their column.
func unsignedFiles(t *testing.T) map[string][]byte {
	schema := arrow.NewSchema([]arrow.Field{{Name: "u", Type: arrow.PrimitiveTypes.Uint64}}, nil)
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema)
	b.Field(0).(*array.Uint64Builder).AppendValues(make([]uint64, 1<<16), nil)
	record := b.NewRecordBatch()
	var a, p bytes.Buffer
	toArrow, err := ipc.NewFileWriter(&a, ipc.WithSchema(schema))
	if err != nil {
		t.Fatal(err)
	}
	plain := parquet.NewWriterProperties(parquet.WithStats(false), parquet.WithDictionaryDefault(false))
	toParquet, err := pqarrow.NewFileWriter(schema, &p, plain, pqarrow.DefaultWriterProps())
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range []interface {
		Write(arrow.RecordBatch) error
		io.Closer
	}{toArrow, toParquet} {
		for range 16 {
			if err := w.Write(record); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return map[string][]byte{"a.arrow": a.Bytes(), "a.parquet": p.Bytes()}
}

func TestOpeningManyRemoteFilesFetchesFewOfTheirValuesAtATime(t *testing.T) {
	for name, content := range unsignedFiles(t) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { openMany(t, name, content) })
		})
	}
}

func openMany(t *testing.T, name string, content []byte) {
	const budget = 64 << 20
	s, size := &slowServer{ctx: t.Context(), content: content}, int64(len(content))
	limits := buffers.NewLimits(budget)
	limits.Remote = true
	var all sync.WaitGroup
	for range 12 {
		all.Go(func() {
			file := io.NewSectionReader(prefetch.NewFile(s, size), 0, size)
			if _, err := openReader(t.Context(), name, file, limits); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if s.most < len(content) || s.most > budget*5/8 {
		t.Errorf("%d bytes were in flight", s.most)
	}
}
