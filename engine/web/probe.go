package web

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync/atomic"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/internal/files/objstore"
)

// The first request for a file gets its size and version, and with them the bytes that its reader
// needs first: the footer of a Parquet file, and else the beginning.

// firstSpan returns those bytes for the file with a name.
func firstSpan(name string) span {
	if objstore.IsParquet(name) {
		return span{-objstore.MaxFooter, objstore.MaxFooter}
	}
	return span{0, objstore.TextStart}
}

// recent has the hashes of some addresses that were looked up.
var recent [1 << 10]atomic.Uint64

// wasRecent reports whether it has lately been called for the same address. The engine then probably
// has that file in its cache, and needs only its version.
func wasRecent(address objstore.Address) bool {
	hash := xxh3.HashString(address.Path())
	return recent[hash%uint64(len(recent))].Swap(hash) == hash
}

// within returns the bytes of a file of a size that s stands for.
func (s span) within(size int64) span {
	at := s.at
	if at < 0 {
		at = max(size+at, 0)
	}
	return span{at, min(s.n, size-at)}
}

// readFirst reads the response to the first request, which must have the wanted range. It sets the
// size and version of f.
func (f *file) readFirst(h http.Header, body io.Reader, want span) (first fetched, err error) {
	got, size, ok := contentRange(h)
	if !ok || got != want.within(size) {
		return first, errNoRange
	}
	first = fetched{got.at, make([]byte, got.n)}
	if _, err := io.ReadFull(body, first.bytes); err != nil {
		return first, err
	}
	f.size, f.version, f.encoding = size, versionOf(h), h.Get("Content-Encoding")
	return first, nil
}

// fetched is some bytes of a file, from an offset.
type fetched struct {
	at    int64
	bytes []byte
}

// objectWith is object for a file whose first response has had some bytes.
func (f *file) objectWith(path string, first fetched) objstore.Object {
	o := f.object(path)
	if len(first.bytes) > 0 {
		f.saw(first.bytes, first.at)
	}
	if first.at == 0 {
		o.Start = first.bytes
	} else {
		o.End = first.bytes
	}
	return o
}

// probe sends the first request for a file on a web server. If the server has no ranges, it makes a
// copy instead.
func (f *file) probe(ctx context.Context, isRecent bool) (first fetched, err error) {
	want := firstSpan(f.name)
	if want.at < 0 && !isRecent {
		if first, err = f.probeEnd(ctx, want); !refusesRange(err) {
			return first, err
		}
	}
	if want.at < 0 || objstore.IsColumnar(f.name) && isRecent {
		want = span{0, 1}
	}
	whole := func(h http.Header, body io.Reader) (err error) {
		var sum uint64
		first = fetched{}
		if f.copy, f.size, sum, err = f.spool(h, body); err == nil {
			f.noRanges, f.version, f.seen[span{0, f.size}] = true, fmt.Sprint(sum), sum
		}
		return err
	}
	err = f.get(ctx, want, func(h http.Header, body io.Reader) (err error) {
		if got, size, partial := contentRange(h); !partial || got.n == size {
			return whole(h, body)
		}
		if first, err = f.readFirst(h, body, want); err != nil {
			return err
		}
		b := first.bytes
		encoded := func(encoding string) bool { return len(b) == 1 || isEncoded(f.name, encoding, b) }
		if slices.ContainsFunc(encodings(h), encoded) || b[0] == '<' && len(b) == 1 {
			return errNoRange
		}
		if isHTMLPage(h, b) {
			return errPage
		}
		return nil
	})
	if refusesRange(err) {
		err = f.get(ctx, span{}, whole)
	}
	return first, err
}

// probeEnd is probe for the end of a Parquet file. It fails with errNoRange for any other answer:
// some servers, such as Azure's, have ranges, but none that count from the end.
func (f *file) probeEnd(ctx context.Context, want span) (first fetched, err error) {
	err = f.get(ctx, want, func(h http.Header, body io.Reader) (err error) {
		if first, err = f.readFirst(h, body, want); err != nil {
			return err
		}
		if encodings(h) != nil || !bytes.HasSuffix(first.bytes, []byte(objstore.ParquetMagic)) {
			return errNoRange
		}
		return nil
	})
	return first, err
}
