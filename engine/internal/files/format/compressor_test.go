package format

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"testing"

	"github.com/klauspost/compress/zstd"
)

func TestCompressedBlocksMakeOneText(t *testing.T) {
	z, _ := zstd.NewReader(nil)
	defer z.Close()
	readers := map[string]func(*bytes.Buffer) ([]byte, error){
		"zstd": func(b *bytes.Buffer) ([]byte, error) { return z.DecodeAll(b.Bytes(), nil) },
		"gzip": func(b *bytes.Buffer) ([]byte, error) {
			r, err := gzip.NewReader(b)
			if err != nil {
				return nil, err
			}
			r.Multistream(false) // some programs read only one member
			return io.ReadAll(r)
		},
	}
	compressedBytes := int(new(Options).bufferBytes())
	text := bytes.Repeat([]byte("a line\n"), compressedBytes/2)
	for name, read := range readers {
		for _, size := range []int{0, compressedBytes, len(text)} {
			var b bytes.Buffer
			w := compress(&b, Options{Compression: name})
			_, err := w.Write(text[:size])
			if err = errors.Join(err, w.Close()); err != nil {
				t.Fatal(err)
			}
			if got, err := read(&b); err != nil || !bytes.Equal(got, text[:size]) {
				t.Errorf("%s: %d bytes of %d, %v", name, len(got), size, err)
			}
		}
		if err := compress(&limited{}, Options{Compression: name}).Close(); !errors.Is(err, io.ErrShortWrite) {
			t.Errorf("%s: error %v of the output", name, err)
		}
	}
}
