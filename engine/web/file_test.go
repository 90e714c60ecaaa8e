package web

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/internal/files/objstore"
)

func TestTheRequestsInFlightShareACopyThatFails(t *testing.T) {
	const readers = 8
	var inFlight, all sync.WaitGroup
	var copies atomic.Int64
	inFlight.Add(readers)
	f := newFile(t.Context(), "a.csv")
	f.size = 100
	f.get = func(_ context.Context, s span, read func(http.Header, io.Reader) error) error {
		if s.n > 0 {
			inFlight.Done()
			inFlight.Wait()
			return errNoRange
		}
		copies.Add(1)
		return read(http.Header{}, strings.NewReader("another content"))
	}
	read := func() {
		if err := f.read(t.Context(), make([]byte, 10), 0); !errors.Is(err, objstore.ErrChanged) {
			t.Errorf("got %v", err)
		}
	}
	for range readers {
		all.Go(read)
	}
	all.Wait()
	if copies.Load() != 1 {
		t.Errorf("%d copies", copies.Load())
	}
	read()
	if copies.Load() != 2 {
		t.Errorf("a later read has not tried again: %d copies", copies.Load())
	}
}
