package sor

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/klauspost/compress/zstd"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/sor/internal/gunzip"
)

// magicBytes is the length of the beginning of a file that tells its compression and encoding.
const magicBytes = 4

// utf16Marks has the byte order marks of UTF-16.
var utf16Marks = map[string]string{"\xff\xfe": "UTF-16LE", "\xfe\xff": "UTF-16BE"}

// packing returns what must be undone before a file is text in UTF-8: the name of a compression,
// "UTF-16LE" or "UTF-16BE". It returns "" if it is text. The name decides, or else the beginning
// of the file.
func packing(name string, start []byte) string {
	for _, f := range []*fileformat.Format{fileformat.OfEnding(name), fileformat.OfContent(start)} {
		if f.Is(fileformat.Compression) {
			return f.Name
		}
	}
	return utf16Marks[string(start[:min(len(start), 2)])]
}

// checkText returns an error if the beginning of a file is not that of rows of text.
func (rd *reader) checkText(start []byte) error {
	f := fileformat.OfContent(start)
	if f == fileformat.XML || f == fileformat.HTML { // both are text, and a CSV may begin with a tag
		document := bytes.HasPrefix(start, []byte("<?")) || bytes.HasPrefix(start, []byte("<!"))
		if rd.o.Format != Any || rd.layout.Format != Any && !document {
			return nil
		}
	}
	return f.Refusal()
}

// maxWindow is the largest window that a .zst file may ask its reader to keep in memory. The zstd
// command has the same limit.
const maxWindow = 128 << 20

// unpack returns a reader of the text in a file with this name.
func unpack(name string, r io.Reader) (io.ReadCloser, error) {
	b := bufio.NewReader(r)
	start, _ := b.Peek(1) // the first Read will give the same error
	// The first byte must be that of a compression: otherwise a pipe may have no more yet.
	if bytes.ContainsAny(start, "\x1f\x28B") {
		start, _ = b.Peek(magicBytes)
	}
	switch packing(name, start) {
	case fileformat.Gzip.Name:
		z, err := gunzip.NewReader(b)
		if err != nil {
			return nil, fmt.Errorf("uncompress: %w", err)
		}
		return plainText(bufio.NewReader(z), io.NopCloser(nil)), nil
	case fileformat.Zstd.Name:
		z, err := zstd.NewReader(b, zstd.WithDecoderMaxWindow(maxWindow))
		if err != nil {
			return nil, fmt.Errorf("uncompress: %w", err)
		}
		return plainText(bufio.NewReader(z), z.IOReadCloser()), nil
	case fileformat.Bzip2.Name:
		return plainText(bufio.NewReader(bzip2.NewReader(b)), io.NopCloser(nil)), nil
	}
	return plainText(b, io.NopCloser(nil)), nil
}

// plainText returns a text in UTF-8 or UTF-16 as UTF-8, without a byte order mark, and closes c in
// its place.
func plainText(r *bufio.Reader, c io.Closer) io.ReadCloser {
	start, _ := r.Peek(1)
	if len(start) > 0 && start[0] >= 0xfe { // otherwise a pipe may have no more yet
		start, _ = r.Peek(2)
	}
	switch packing("", start) {
	case "UTF-16LE":
		r = bufio.NewReader(&utf16Reader{r: r, order: binary.LittleEndian})
	case "UTF-16BE":
		r = bufio.NewReader(&utf16Reader{r: r, order: binary.BigEndian})
	}
	start, _ = r.Peek(1)
	if len(start) > 0 && start[0] == byteOrderMark[0] { // otherwise a pipe may have no more yet
		start, _ = r.Peek(len(byteOrderMark))
	}
	if bytes.Equal(start, byteOrderMark) {
		_, _ = r.Discard(len(byteOrderMark)) // the mark is in the buffer
	}
	return readCloser{r, c}
}

// utf16Reader reads a text in UTF-16 as UTF-8.
type utf16Reader struct {
	r     *bufio.Reader
	order binary.ByteOrder
	last  [utf8.UTFMax]byte
	rest  []byte // the unread bytes of the last character
}

func (u *utf16Reader) Read(p []byte) (n int, err error) {
	for n < len(p) {
		if len(u.rest) == 0 {
			if n > 0 && u.r.Buffered() < 4 { // do not wait for more
				return n, nil
			}
			c, err := u.next()
			if err != nil {
				return n, err
			}
			u.rest = utf8.AppendRune(u.last[:0], c)
		}
		k := copy(p[n:], u.rest)
		n, u.rest = n+k, u.rest[k:]
	}
	return n, nil
}

// next returns the next character.
func (u *utf16Reader) next() (rune, error) {
	b, err := u.r.Peek(2)
	if len(b) < 2 {
		if len(b) > 0 && errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		return 0, err
	}
	c := rune(u.order.Uint16(b))
	if utf16.IsSurrogate(c) {
		if b, _ := u.r.Peek(4); len(b) == 4 {
			if both := utf16.DecodeRune(c, rune(u.order.Uint16(b[2:]))); both != utf8.RuneError {
				_, err := u.r.Discard(4)
				return both, err
			}
		}
	}
	_, err = u.r.Discard(2)
	return c, err // AppendRune replaces half a pair
}
