package web

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

const (
	copyInMemory = 256 << 10 // bytes of a copy that needs no temporary file
	mostCopy     = 64 << 30
	minRange     = 256 << 10 // a plain GET is faster than ranges that a server cuts to less
)

var (
	errChanged = permanentError{objstore.ErrChanged}
	errNoRange = permanentError{errors.New("the answer is not the range that was asked for")}
)

// span is n bytes from an offset. In a request, the zero span stands for the whole file, and an
// offset of -n for its last bytes.
type span struct{ at, n int64 }

// header returns s as the value of Range.
func (s span) header() string {
	if s.at < 0 {
		return fmt.Sprintf("bytes=-%d", s.n)
	}
	return fmt.Sprintf("bytes=%d-%d", s.at, s.at+s.n-1)
}

// file is a file on a server. It is read in ranges as long as the server supports them. Otherwise
// a plain GET makes a copy, which must have all the bytes that were read before. So readers see
// one content, even if the version differs between responses.
type file struct {
	name    string // the address without secrets
	size    int64
	version string
	strict  bool // other nodes may read it too, so another version is an error
	space   *tempfile.Space
	// get sends a request, with retries, and passes the response to read if it has content.
	get func(ctx context.Context, s span, read func(http.Header, io.Reader) error) error

	mu       sync.Mutex
	seen     map[span]uint64 // the hash of each part that was read
	noRanges bool
	encoding string      // the Content-Encoding of all ranges
	copy     io.ReaderAt // the local copy, or nil
}

func newFile(ctx context.Context, name string) *file {
	return &file{name: name, strict: objstore.IsConfined(ctx), space: tempfile.SpaceOf(ctx, ""), seen: map[span]uint64{}}
}

func (f *file) object(path string) objstore.Object {
	return objstore.Object{
		Address: path, Size: f.size, Version: f.version, ETag: f.version, Read: f.read, Release: f.release,
	}
}

func versionOf(h http.Header) string { return cmp.Or(h.Get("ETag"), h.Get("Last-Modified")) }

// contentRange returns the part of a file that a response has, and the size of the file. ok is
// false if the response does not give both.
func contentRange(h http.Header) (s span, size int64, ok bool) {
	var last int64
	_, err := fmt.Sscanf(h.Get("Content-Range"), "bytes %d-%d/%d", &s.at, &last, &size)
	s.n = last - s.at + 1
	return s, size, err == nil && 0 <= s.at && s.at <= last && last < size
}

// refusesRange reports whether a plain GET may succeed after a range has failed.
func refusesRange(err error) bool {
	switch status := statusOf(err); status {
	case http.StatusUnauthorized, http.StatusNotFound, http.StatusGone, http.StatusRequestTimeout, http.StatusTooManyRequests:
		return false
	default:
		return status/100 == 4 || status == http.StatusNotImplemented || errors.Is(err, errNoRange)
	}
}

func (f *file) read(ctx context.Context, p []byte, at int64) error {
	f.mu.Lock()
	ranges := !f.noRanges
	f.mu.Unlock()
	if ranges {
		if err := f.readRanges(ctx, p, at); err != nil && !refusesRange(err) {
			return err
		} else if err == nil && f.saw(p, at) {
			return nil
		}
	}
	content, err := f.download(ctx)
	if err == nil {
		_, err = content.ReadAt(p, at)
	}
	return err
}

// readRanges fills p, with several requests if the server sends less than it is asked for.
func (f *file) readRanges(ctx context.Context, p []byte, at int64) (err error) {
	for len(p) > 0 && err == nil {
		want := span{at, int64(len(p))}
		err = f.get(ctx, want, func(h http.Header, body io.Reader) error {
			got, size, ok := contentRange(h)
			switch {
			case !ok || h.Get("Content-Encoding") != f.encoding:
				return errNoRange
			case size != f.size || f.strict && versionOf(h) != f.version:
				return errChanged
			case versionOf(h) != f.version || got.at != at || got.n < min(want.n, minRange):
				return errNoRange
			}
			n, err := io.ReadFull(body, p[:min(got.n, want.n)])
			if err == nil {
				p, at = p[n:], at+int64(n)
			}
			return err
		})
	}
	return err
}

// saw notes that p was read at an offset. It returns false if a copy has replaced the ranges.
func (f *file) saw(p []byte, at int64) bool {
	sum := xxh3.Hash(p)
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.noRanges {
		f.seen[span{at, int64(len(p))}] = sum
	}
	return !f.noRanges
}

// download returns the copy of the file, and makes it if there is none. It lasts until release.
func (f *file) download(ctx context.Context) (io.ReaderAt, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.noRanges = true
	if f.copy != nil {
		return f.copy, nil
	}
	size, before := f.size, f.seen
	err := f.get(ctx, span{}, func(h http.Header, body io.Reader) error {
		content, n, sum, err := f.spool(h, body)
		if err != nil {
			return err
		}
		f.copy = content
		if n != size || !hasAll(content, before) {
			f.drop()
			return errChanged
		}
		f.seen = map[span]uint64{{0, n}: sum}
		return nil
	})
	return f.copy, err
}

// hasAll reports whether the parts of content have the given hashes.
func hasAll(content io.ReaderAt, sums map[span]uint64) bool {
	for s, sum := range sums {
		h := xxh3.New()
		if _, err := io.Copy(h, io.NewSectionReader(content, s.at, s.n)); err != nil || h.Sum64() != sum {
			return false
		}
	}
	return true
}

// spool decodes a response with the whole file, and returns a copy with its size and hash.
func (f *file) spool(h http.Header, body io.Reader) (content io.ReaderAt, size int64, sum uint64, err error) {
	if got, size, ok := contentRange(h); ok && got.n < size {
		return nil, 0, 0, permanentError{errors.New("the server sends only a part of the file")}
	}
	decoded, done, err := decode(f.name, h, body)
	if err != nil {
		return nil, 0, 0, err
	}
	defer done()
	hash := xxh3.New()
	text := bufio.NewReaderSize(io.TeeReader(decoded, hash), copyInMemory)
	start, err := text.Peek(copyInMemory)
	switch {
	case isHTMLPage(h, start):
		return nil, 0, 0, errPage
	case err == io.EOF:
		return bytes.NewReader(bytes.Clone(start)), int64(len(start)), hash.Sum64(), nil
	case err != nil:
		return nil, 0, 0, err
	}
	temp, err := f.space.CreateTemp()
	if err != nil {
		return nil, 0, 0, copyError(err)
	}
	if size, err = io.Copy(copyWriter{temp}, text); err != nil {
		_ = temp.Close() // nothing in it is needed
		return nil, 0, 0, err
	}
	return temp, size, hash.Sum64(), nil
}

// copyWriter writes a copy. Its errors are final, unlike those of the connection.
type copyWriter struct{ to *tempfile.File }

func (w copyWriter) Write(p []byte) (int, error) {
	if w.to.Size() >= mostCopy {
		return 0, copyError(fmt.Errorf("it has more than %d GiB", mostCopy>>30))
	}
	n, err := w.to.Write(p)
	if err != nil {
		err = copyError(err)
	}
	return n, err
}

func copyError(err error) error {
	return permanentError{fmt.Errorf("the server has no usable ranges, so the file is copied: %w", err)}
}

// release removes the copy if it is on disk.
func (f *file) release() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, onDisk := f.copy.(io.Closer); onDisk {
		f.drop()
	}
}

// drop removes the copy. f.mu must be held.
func (f *file) drop() {
	if c, ok := f.copy.(io.Closer); ok {
		_ = c.Close() // the server still has the bytes
	}
	f.copy = nil
}
