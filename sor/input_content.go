package sor

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/system/tempfile"
)

// Name returns the name of the input in messages.
func (in *Input) Name() string { return in.name }

// Files returns an Input for each file that the input stands for. They are closed with the input.
func (in *Input) Files() []*Input {
	if in.files == nil {
		return []*Input{in}
	}
	return in.files
}

// readCloser combines a Reader with a separate Closer.
type readCloser struct {
	io.Reader
	io.Closer
}

// Start returns the first n bytes of the content, or all if there are fewer.
func (in *Input) Start(ctx context.Context, n int) ([]byte, error) {
	if in.source != nil {
		start := make([]byte, min(int64(n), in.source.Size()+1)) // most of many files are small
		n, err := in.source.ReadAt(start, 0)
		if errors.Is(err, io.EOF) {
			err = nil
		}
		return start[:n], err
	}
	text, err := in.stream(ctx, new(atomic.Int64))
	if err != nil {
		return nil, err
	}
	b := bufio.NewReaderSize(text, n)
	start, err := b.Peek(n)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	if in.again {
		return start, errors.Join(err, text.Close())
	}
	in.stream = func(_ context.Context, read *atomic.Int64) (io.ReadCloser, error) {
		return readCloser{&counter{r: b, n: read}, text}, nil
	}
	return start, err
}

// Content returns the bytes of the input, for formats that are not text. It copies a stream to a
// temporary file in the directory temp; "" means the system's. The Source is valid until Close. An
// input of several files has none, but each of its Files has. If only the temporary file has failed,
// the input can still be read as a stream.
func (in *Input) Content(ctx context.Context, temp string) (Source, error) {
	if in.files != nil {
		return nil, errors.New("it stands for several files")
	}
	if in.source != nil {
		return in.source, nil
	}
	r, err := in.stream(ctx, &atomic.Int64{})
	if err != nil {
		return nil, err
	}
	var size int64
	var unwritten []byte
	var readErr error
	text, err := in.sharedCopies().add(ctx, temp, func(w io.Writer) error {
		for block := make([]byte, spoolBlock); readErr == nil; {
			var n int
			n, readErr = r.Read(block)
			if _, err := w.Write(block[:n]); err != nil {
				unwritten = block[:n]
				return err
			}
			size += int64(n)
		}
		return nil
	})
	switch {
	case readErr != nil && !errors.Is(readErr, io.EOF):
		r.Close()
		return nil, readErr
	case text == nil:
		in.resume(r, r)
		return nil, &tempfile.WriteError{Err: err}
	case err != nil:
		in.resume(io.MultiReader(io.LimitReader(text, size), bytes.NewReader(unwritten), r), r)
		return nil, &tempfile.WriteError{Err: err}
	}
	r.Close()
	in.source = text
	return text, nil
}

// resume makes text the stream of an input of which a part has been read. rest is the old stream.
func (in *Input) resume(text io.Reader, rest io.Closer) {
	closeInput := in.close
	in.close = func() error { return errors.Join(rest.Close(), closeInput()) }
	in.stream = func(_ context.Context, read *atomic.Int64) (io.ReadCloser, error) {
		return io.NopCloser(&counter{r: text, n: read}), nil
	}
}
