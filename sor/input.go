package sor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/filepool"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/osfile"
)

// Input is SoR text from a file or a stream. Only one goroutine may use it at a time.
type Input struct {
	name   string
	source Source   // nil for a stream
	stream opener   // nil for a Source
	size   int64    // the size of the stream's underlying file, 0 if not known
	again  bool     // the stream can be opened more than once
	first  bool     // see FromFirstReading
	files  []*Input // set if there are several; see concatenate
	joined *joined  // the text of several files
	part   bool     // the text continues after its last row; see Head
	limit  int      // see Shorten
	sheet  *sheet   // the source of the text, if the file is a workbook
	close  func() error
	pooled *filepool.File // the local file, or nil
	copies *copies        // nil until sharedCopies is called

	packed    Source // the file of a stream that is compressed; else nil
	isParquet bool   // its end has shown that, so its beginning need not be read

	unpacked bool // Unpack has nothing more to do
}

// opener opens a stream from its beginning. It adds the number of bytes read from the underlying
// file to read. Reading ends when ctx ends.
type opener func(ctx context.Context, read *atomic.Int64) (io.ReadCloser, error)

// Open opens a file for reading: a plain file as a Source, one that is compressed with gzip or zstd
// or written in UTF-16 as a stream, and "-" as standard input. A path may also stand for several
// files, see [Files]: these are read as one text. The error says what is wrong if the file is
// missing, is a directory, or may not be read.
//
//	in, err := sor.Open(path)
//	report, dicts, err := in.Read(ctx, opts, emit)
func Open(path string) (*Input, error) { return OpenFiles(path, Files(path)) }

// openOne opens a single file, which becomes one of set if it is a regular file.
func openOne(path string, set *filepool.Set) (*Input, error) {
	if found := objstore.Found(path); found != nil {
		return fromObject(path, found[0]), nil
	}
	f, name := os.Stdin, "standard input"
	if path == "-" {
		set = nil
	} else {
		name = path
		var err error
		if f, err = openFile(path); err != nil {
			return nil, fileset.OpenError(path, err)
		}
	}
	in, err := fromFile(name, f, set)
	if err != nil {
		if path != "-" {
			f.Close()
		}
		return nil, err
	}
	if path == "-" {
		in.close = func() error { return nil }
	}
	return in, nil
}

// openFile opens a file. It does not wait for the writer of a pipe; reading does, until its context
// ends.
func openFile(path string) (*os.File, error) {
	return osfile.Open(path, ReadFlags, 0)
}

// FromFile is Open for a file that is already open. The Input closes f, and so does FromFile if it
// fails. The name is for messages, and its extension says how the file is compressed. A pipe should
// be opened with ReadFlags: otherwise opening it waits for a writer, and cannot be cancelled.
func FromFile(name string, f *os.File) (*Input, error) {
	in, err := fromFile(name, f, nil)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return in, nil
}

// fromFile returns an Input for an open file, which the Input then owns. set is nil if the file
// must not be opened again by its path.
func fromFile(name string, f *os.File, set *filepool.Set) (*Input, error) {
	info, err := f.Stat()
	if err != nil {
		return nil, fmt.Errorf("open: %w", err)
	}
	if info.IsDir() {
		return nil, fmt.Errorf("open %s: it is a directory, not a file", name)
	}
	in := &Input{name: name, close: f.Close}
	if !info.Mode().IsRegular() {
		in.stream = func(ctx context.Context, read *atomic.Int64) (io.ReadCloser, error) {
			return unpack(name, &counter{r: interruptible(ctx, f), n: read})
		}
		return in, nil
	}
	start, err := f.Seek(0, io.SeekCurrent) // standard input may not be at its beginning
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", name, err)
	}
	if set == nil {
		return in.reading(io.NewSectionReader(f, start, max(info.Size()-start, 0))), nil
	}
	if in.pooled, err = set.Add(f); err != nil {
		return nil, fmt.Errorf("open: %w", err)
	}
	in.close = in.pooled.Close
	return in.reading(io.NewSectionReader(in.pooled, start, max(in.pooled.Size()-start, 0))), nil
}

// reading makes in read a file that may be compressed, and returns in.
func (in *Input) reading(file Source) *Input {
	name, section := in.name, withoutBOM(file)
	magic := make([]byte, magicBytes)
	n, _ := section.ReadAt(magic, 0) // reading the text will give the same error
	if packing(name, magic[:n]) == "" {
		in.source = section
		return in
	}
	in.packed, in.size, in.again = section, section.Size(), true
	in.stream = func(ctx context.Context, read *atomic.Int64) (io.ReadCloser, error) {
		return unpack(name, &counter{r: &interrupted{ctx, io.NewSectionReader(section, 0, section.Size())}, n: read})
	}
	return in
}

// byteOrderMark is what some programs write before a text in UTF-8.
var byteOrderMark = []byte("\ufeff")

// withoutBOM returns s without a byte order mark.
func withoutBOM(s Source) Source {
	start := make([]byte, len(byteOrderMark))
	if n, _ := s.ReadAt(start, 0); !bytes.Equal(start[:n], byteOrderMark) { // reading the text will give the same error
		return s
	}
	return io.NewSectionReader(s, int64(len(start)), s.Size()-int64(len(start)))
}

// streamed returns an Input that reads the text of a Source as a stream.
func (in *Input) streamed() *Input {
	return &Input{name: in.name, size: in.source.Size(), again: true, joined: in.joined, stream: in.reopen}
}

// reopen returns the text of an Input that can be read again. It adds the bytes of its file to read.
func (in *Input) reopen(ctx context.Context, read *atomic.Int64) (io.ReadCloser, error) {
	if in.source == nil {
		return in.stream(ctx, read)
	}
	return io.NopCloser(&counter{r: &interrupted{ctx, &sourceReader{source: in.source}}, n: read}), nil
}

// FromSource returns an Input that reads s, for text in memory or in a mapped file. The name is for
// messages.
func FromSource(name string, s Source) *Input {
	return &Input{name: name, source: withoutBOM(s), close: func() error { return nil }}
}

// FromReader returns an Input that reads r once, from its current position. The name is for
// messages. A cancelled Read still waits for the current call of r.Read.
func FromReader(name string, r io.Reader) *Input {
	return &Input{
		name:  name,
		close: func() error { return nil },
		stream: func(ctx context.Context, read *atomic.Int64) (io.ReadCloser, error) {
			return unpack(name, &counter{r: &interrupted{ctx, r}, n: read})
		},
	}
}

// FromFirstReading is like [FromReader], for a caller that can get the text once more. Read keeps
// no text in a temporary file, and returns [ErrNotKept] if it turns out to need that. This is
// rare: the first rows must be unlike later ones.
func FromFirstReading(name string, r io.Reader) *Input {
	in := FromReader(name, r)
	in.first = true
	return in
}

// Head returns an Input for the whole rows in the first size bytes of the text, or in four times as
// many if they have fewer lines than DefaultSample. It returns nil if there is not more text, or if
// the Input can be read only once.
func (in *Input) Head(ctx context.Context, size int) (*Input, error) {
	if !in.unpackHead(ctx) {
		return nil, nil
	}
	if in.files != nil {
		return in.headOfFiles(ctx, size)
	}
	if in.source == nil && !in.again {
		return nil, nil
	}
	r, err := in.reopen(ctx, new(atomic.Int64))
	if err != nil {
		return nil, err
	}
	defer r.Close()
	text := make([]byte, size)
	_, err = io.ReadFull(r, text)
	if err == nil && bytes.Count(text, []byte{'\n'}) < DefaultSample {
		text = append(text, make([]byte, 3*size)...)
		_, err = io.ReadFull(r, text[size:])
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("read %s: %w", in.name, err)
	}
	switch lines := bytes.LastIndexByte(text, '\n') + 1; {
	case lines > 0:
		text = text[:lines]
	case !isMultiline(text):
		return nil, nil
	}
	head := FromSource(fileformat.Uncompressed(in.name), bytes.NewReader(text))
	head.part, head.sheet = true, in.sheet
	return head, nil
}

// Borrow returns another Input for a single file that can be read more than once. It is valid until
// in is closed, and its own Close does nothing.
func (in *Input) Borrow() *Input {
	other := *in
	other.close = func() error { return nil }
	return &other
}

// Close closes the input.
func (in *Input) Close() error { return in.close() }

// counter counts the bytes that go through it.
type counter struct {
	r io.Reader
	n *atomic.Int64
}

func (c *counter) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.n.Add(int64(n))
	return n, err
}

// sourceReader reads a Source from an offset on. It returns ErrShrunk if the Source has become
// shorter.
type sourceReader struct {
	source Source
	pos    int64
}

func (s *sourceReader) Read(p []byte) (int, error) {
	left := s.source.Size() - s.pos
	if left <= 0 {
		return 0, io.EOF
	}
	p = p[:min(int64(len(p)), left)]
	n, err := s.source.ReadAt(p, s.pos)
	s.pos += int64(n)
	if n < len(p) && errors.Is(err, io.EOF) {
		return n, fmt.Errorf("%w: it ends at byte %d, not at %d", ErrShrunk, s.pos, s.source.Size())
	}
	if n == len(p) {
		err = nil
	}
	return n, err
}
