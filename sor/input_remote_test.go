package sor

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/internal/files/prefetch"
)

// slowServer is a prefetch.Source that answers after a latency in simulated time.
type slowServer struct {
	ctx     context.Context
	content []byte
	sent    atomic.Int64
}

func (s *slowServer) Context() context.Context  { return s.ctx }
func (s *slowServer) Cached() []prefetch.Extent { return nil }

func (s *slowServer) Fetch(_ context.Context, p []byte, at int64) error {
	s.sent.Add(int64(len(p)))
	time.Sleep(30 * time.Millisecond)
	copy(p, s.content[at:])
	return nil
}

func TestAReadThatMayStopFetchesNoPartForEachThread(t *testing.T) {
	row := append(append([]byte("<"), bytes.Repeat([]byte("x"), 1021)...), ">\n"...)
	content, enough := bytes.Repeat(row, 32<<10), errors.New("enough")
	size := int64(len(content))
	for _, rows := range []int{10, 1500, 32 << 10} { // a part has 1,024
		synctest.Test(t, func(t *testing.T) {
			s := &slowServer{ctx: t.Context(), content: content}
			var got atomic.Int64 // the threads emit at once
			o := Options{part: 1 << 20, Threads: 32, Restart: restarts}
			o.SQL.Hooks.MayStop = true
			in := FromSource("a.sor", io.NewSectionReader(prefetch.NewFile(s, size), 0, size))
			_, _, err := in.Read(t.Context(), o, func(c Chunk) error {
				if got.Add(int64(c.Arrays[0].Stats.Rows)) >= int64(rows) {
					return enough
				}
				return nil
			})
			if most := int64(rows*len(row))*5 + 8<<20; !errors.Is(err, enough) || s.sent.Load() > most {
				t.Errorf("%d rows: %d bytes, %v", rows, s.sent.Load(), err)
			}
		})
	}
}
