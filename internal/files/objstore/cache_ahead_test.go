package objstore

import (
	"context"
	"testing"
)

func TestManyFilesKeepFewBytesThatWereFetchedAhead(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c, kept := cacheOf(ctx), 0
	readers := make([]reader, 20)
	for i := range readers {
		r, p := &readers[i], make([]byte, shortRead/2)
		r.Object = Object{Size: 1 << 30, Read: func(context.Context, []byte, int64) error { return nil }}
		r.last.Store(&fetched{})
		for at := 0; at < 2*maxFetch; at += len(p) {
			if err := r.readAhead(ctx, c, p, int64(at)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for i := range readers {
		kept += len(readers[i].last.Load().bytes)
	}
	if kept == 0 || kept > aheadMemory+maxFetch {
		t.Errorf("%d bytes are kept", kept)
	}
}
