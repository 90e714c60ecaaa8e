package objstore

import (
	"context"
	"errors"
	"io"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/internal/system/tempfile"
)

func TestPartsReachTheLargestFileOfS3(t *testing.T) {
	total := int64(0)
	for number := 1; number <= maxParts; number++ {
		size := partBytes(number)
		if size < 5<<20 || size > 5<<30 {
			t.Fatalf("part %d has %d bytes", number, size)
		}
		total += size
	}
	if total < 5<<40 {
		t.Errorf("all parts have %d bytes", total)
	}
}

// heldStore is a MultipartStore whose requests wait until a channel is closed.
type heldStore struct {
	Store
	begin, parts chan struct{}

	mu      sync.Mutex
	sent    int
	aborted bool
}

func (s *heldStore) Multipart(context.Context, Address) (Multipart, error) { return s, nil }
func (s *heldStore) Begin(ctx context.Context) error                       { return await(ctx, s.begin) }
func (s *heldStore) Complete(context.Context) error                        { return nil }
func (s *heldStore) Abort(context.Context)                                 { s.aborted = true }

func (s *heldStore) PutPart(ctx context.Context, _ int, _ *io.SectionReader) error {
	s.mu.Lock()
	s.sent++
	s.mu.Unlock()
	return await(ctx, s.parts)
}

func await(ctx context.Context, c chan struct{}) error {
	select {
	case <-c:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// uploadParts begins to write a file of some parts to a new store.
func uploadParts(ctx context.Context, t *testing.T, parts int) (_ *heldStore, result chan error) {
	s := &heldStore{begin: make(chan struct{}), parts: make(chan struct{})}
	Stores["held"] = s
	t.Cleanup(func() { delete(Stores, "held") })
	upload := func() error {
		u, err := NewUpload(ctx, Parse("held://a/b"))
		if err != nil {
			return err
		}
		defer u.Close()
		f, err := u.Create("")
		for part := make([]byte, firstPartBytes); parts > 0 && err == nil; parts-- {
			_, err = f.Write(part)
		}
		if err != nil {
			return err
		}
		return errors.Join(f.Close(), u.Commit())
	}
	result = make(chan error)
	go func() { result <- upload() }()
	synctest.Wait()
	return s, result
}

func TestAnUploadWaitsForASlowServerWithinItsShareOfTheDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		space := &tempfile.Space{Dir: t.TempDir(), Limit: 8 * firstPartBytes}
		s, result := uploadParts(tempfile.WithSpace(t.Context(), space), t, 9)
		close(s.begin)
		synctest.Wait()
		if s.sent != 2 || space.Used() != 3*firstPartBytes {
			t.Errorf("%d parts are in flight, and %d bytes on the disk", s.sent, space.Used())
		}
		close(s.parts)
		if err := <-result; err != nil || s.aborted {
			t.Errorf("got %v, aborted %v", err, s.aborted)
		}
		if s.sent != 9 || space.Used() != 0 {
			t.Errorf("%d parts were sent, and %d bytes are left", s.sent, space.Used())
		}
	})
}

func TestAnUploadThatIsCancelledWhileItBeginsIsAborted(t *testing.T) {
	for _, isAnswered := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			s, result := uploadParts(ctx, t, 2)
			cancel()
			synctest.Wait()
			if isAnswered {
				close(s.begin)
			}
			if err := <-result; !errors.Is(err, context.Canceled) || s.aborted != isAnswered {
				t.Errorf("answered %v: got %v, aborted %v", isAnswered, err, s.aborted)
			}
		})
	}
}
