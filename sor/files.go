package sor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
)

// joined is the text of several files, one after the other. Only the first has a header, and each
// ends with a line break.
type joined struct {
	files  []*Input
	header []byte
	titled bool // the header has names, and may have titles above them, which differ between files

	mu     sync.Mutex // for a stream, whose starts become known while it is read
	starts []int64    // offsets of the files
	skips  []int64    // lengths of their headers
	size   int64      // of a Source, without the line break that may lack at its end
}

// asOne returns an Input for the text of all files of in, and removes the options from o that have
// changed the text.
func (in *Input) asOne(ctx context.Context, o *Options) (*Input, error) {
	files := slices.DeleteFunc(slices.Clone(in.files), func(f *Input) bool { return f.source != nil && f.source.Size() == 0 })
	if len(files) == 0 {
		files = in.files[:1]
	}
	first := &reader{in: files[0], o: *o, meter: newMeter(files[0], &Options{})}
	defer first.release()
	if err := first.detect(ctx); err != nil {
		return nil, err
	}
	err := error(nil)
	switch first.layout.Format {
	case CSV:
		files, err = inUTF8(ctx, files, o.CSV.Encoding)
		if first.rewrite != nil {
			for i, f := range files {
				files[i] = f.as(first.rewrite)
			}
			o.Delimiter, o.comments = first.layout.Delimiter, first.layout.Comments
		}
		if first.layout.Stream {
			first.in, first.decode, first.rewrite = files[0], nil, nil
		}
		o.CSV = CSVOptions{Decimal: o.CSV.Decimal, Skip: o.CSV.Skip}
	case JSON:
		files, err = objectLines(ctx, files)
	}
	if err != nil {
		return nil, err
	}
	j := &joined{files: files}
	all := &Input{name: in.files[0].name, joined: j, again: in.again, close: in.close}
	if n := first.layout.Start; n > 0 {
		text, err := first.headText(ctx)
		if err != nil {
			return nil, err
		}
		j.header, j.titled = text[:n], len(first.layout.Names) > 0 && first.layout.Format == CSV
	}
	if slices.ContainsFunc(files, func(f *Input) bool { return f.source == nil }) {
		all.stream = j.open
		return all, nil
	}
	all.source = j
	for i, f := range files {
		head := make([]byte, min(int64(j.headerBytes()), f.source.Size()))
		if _, err := f.source.ReadAt(head, 0); err != nil && !errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("%s: %w", f.name, err)
		}
		skip, err := j.skip(i, head)
		if err != nil {
			return nil, err
		}
		j.starts, j.skips = append(j.starts, j.size), append(j.skips, skip)
		j.size += f.source.Size() - skip
		var last [1]byte
		if n := f.source.Size(); n > skip && i < len(files)-1 {
			if _, err := f.source.ReadAt(last[:], n-1); err != nil && !errors.Is(err, io.EOF) {
				return nil, fmt.Errorf("%s: %w", f.name, err)
			}
			if last[0] != '\n' {
				j.size++
			}
		}
	}
	return all, nil
}

// headerBytes returns the number of bytes that the header of a file may have.
func (j *joined) headerBytes() int {
	n := len(j.header) + bytes.Count(j.header, []byte{'\n'})
	if j.titled && bytes.Count(j.header, []byte{'\n'}) > 1 {
		n += titleBytes
	}
	return n
}

// titleBytes is how much longer the titles of a file may be than those of the first.
const titleBytes = 4 << 10

// skip returns the length of the header of file i, which begins with head.
func (j *joined) skip(i int, head []byte) (int64, error) {
	if i == 0 || len(j.header) == 0 || len(head) == 0 {
		return 0, nil
	}
	n, ok := sameHeader(head, j.header)
	if !ok && j.titled {
		n, ok = belowTitles(head, j.header)
	}
	if !ok {
		return 0, fmt.Errorf("%s has another first line than %s: %s instead of %s",
			j.files[i].name, j.files[0].name, excerpt(firstLine(head)), excerpt(firstLine(j.header)))
	}
	return int64(n), nil
}

// sameHeader reports whether text begins with the header of another file, and returns its length
// there. Carriage returns make no difference, nor does a line break that lacks at the end of text.
func sameHeader(text, header []byte) (n int, ok bool) {
	rest := text
	for line := range bytes.Lines(header) {
		own := rest
		if end := bytes.IndexByte(rest, '\n'); end >= 0 {
			own = rest[:end+1]
		}
		if !bytes.Equal(withoutBreak(own), withoutBreak(line)) {
			return 0, false
		}
		rest = rest[len(own):]
	}
	return len(text) - len(rest), true
}

// belowTitles returns the length of text up to the line with the names, the last of a header that
// has titles above them.
func belowTitles(text, header []byte) (n int, ok bool) {
	header = bytes.TrimSuffix(header, []byte{'\n'})
	at := bytes.LastIndexByte(header, '\n')
	if at < 0 {
		return 0, false
	}
	for line := range bytes.Lines(text) {
		n += len(line)
		if bytes.Equal(withoutBreak(line), trimReturn(header[at+1:])) {
			return n, true
		}
	}
	return 0, false
}

func withoutBreak(line []byte) []byte { return trimReturn(bytes.TrimSuffix(line, []byte{'\n'})) }

func firstLine(text []byte) []byte {
	line, _, _ := bytes.Cut(text, []byte{'\n'})
	return trimReturn(line)
}

// at returns the number of the file that has the byte at an offset.
func (j *joined) at(off int64) int {
	next, _ := slices.BinarySearch(j.starts, off+1)
	return next - 1
}

// Size implements Source.
func (j *joined) Size() int64 { return j.size }

// ReadAt implements Source.
func (j *joined) ReadAt(p []byte, off int64) (n int, err error) {
	for i := j.at(off); n < len(p) && i < len(j.files); i++ {
		end := j.size
		if i+1 < len(j.files) {
			end = j.starts[i+1]
		}
		part := p[n:min(int64(len(p)), int64(n)+end-off)]
		if len(part) == 0 {
			continue
		}
		k, err := j.files[i].source.ReadAt(part, off-j.starts[i]+j.skips[i])
		if k == len(part)-1 && off+int64(len(part)) == end && errors.Is(err, io.EOF) && i+1 < len(j.files) {
			part[k] = '\n' // the file ends without one
			k++
		}
		n, off = n+k, off+int64(k)
		if k < len(part) {
			return n, err
		}
	}
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// open returns the text as a stream.
func (j *joined) open(ctx context.Context, read *atomic.Int64) (io.ReadCloser, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.starts = nil
	return &joinedStream{joined: j, ctx: ctx, read: read, last: '\n'}, nil
}

// joinedStream reads the text of several files.
type joinedStream struct {
	*joined
	ctx  context.Context
	read *atomic.Int64
	at   int // the next file
	text io.ReadCloser
	pos  int64
	last byte
}

func (s *joinedStream) Read(p []byte) (int, error) {
	for len(p) > 0 {
		if s.text == nil {
			if s.at == len(s.files) {
				return 0, io.EOF
			}
			if err := s.next(); err != nil {
				return 0, err
			}
		}
		n, err := s.text.Read(p)
		if n > 0 {
			s.pos += int64(n)
			s.last = p[n-1]
			return n, nil
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return 0, err
		}
		if err != nil {
			if err := s.Close(); err != nil {
				return 0, err
			}
			if s.last != '\n' {
				p[0], s.last = '\n', '\n'
				s.pos++
				return 1, nil
			}
		}
	}
	return 0, nil
}

// next opens the next file.
func (s *joinedStream) next() (err error) {
	f := s.files[s.at]
	if f.source != nil {
		s.text = io.NopCloser(&counter{r: &interrupted{s.ctx, &sourceReader{source: f.source}}, n: s.read})
	} else if s.text, err = f.stream(s.ctx, s.read); err != nil {
		return fmt.Errorf("%s: %w", f.name, err)
	}
	if s.at > 0 && len(s.header) > 0 {
		head := make([]byte, s.headerBytes())
		n, err := io.ReadFull(s.text, head)
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		skip, err := s.skip(s.at, head[:n])
		if err != nil {
			return err
		}
		s.text = readCloser{io.MultiReader(bytes.NewReader(head[skip:n]), s.text), s.text}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.starts = append(s.starts, s.pos)
	s.at++
	return nil
}

func (s *joinedStream) Close() error {
	text := s.text
	if s.text = nil; text == nil {
		return nil
	}
	return text.Close()
}

// locate changes the place of a problem to that in its file. In a stream it stays as it is.
func (j *joined) locate(ctx context.Context, p *Problem) error {
	if j == nil || j.skips == nil {
		return nil
	}
	i := j.at(p.Offset)
	p.File, p.Offset = j.files[i].name, p.Offset-j.starts[i]+j.skips[i]
	n, err := countLines(ctx, j.files[i].source, p.Offset)
	p.Line = n + 1
	return err
}

// fileAt returns the name of the file at an offset of the text, and the offset where it begins.
func (in *Input) fileAt(off int64) (name string, start int64) {
	j := in.joined
	if j == nil {
		return in.name, 0
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	i := j.at(off)
	return j.files[i].name, j.starts[i]
}
