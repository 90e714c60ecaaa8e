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

	"github.com/eau2db/eau2/internal/files/readoptions"
)

// joined is the concatenated text of several files. Only the first has a header, and each ends
// with a line break.
type joined struct {
	files          []*Input
	skips          []int64           // lengths of their headers
	latin          bool              // see Layout.Latin
	headerWarnings []Problem         // about the header of a file
	totals         []func() []Totals // the totals of each file of a CSV, when it has been read
	readers        []*reader         // have the dialect of each file of a CSV, or the origins of a JSON

	// doubts has the warnings about the layouts of single files. moreDoubts counts further ones.
	doubts     []string
	moreDoubts int64
	// overruled says that the files are not joined as a node of an older release would join them.
	overruled bool

	format        Format
	haveOneLayout bool // all files have the header and the dialect of the first, and are no workbooks

	// shifts has for each file of a csvUnion the lines that it has more than its text here.
	shifts []int64

	mu     sync.Mutex // a stream's starts become known while it is read
	starts []int64    // offsets of the files
	size   int64      // the size of a Source, without the line break that may be missing at its end
}

// concatenate returns an Input for the text of all files of in, and removes the options from o
// that have changed the text.
func (in *Input) concatenate(ctx context.Context, o *Options) (*Input, error) {
	for _, f := range in.Files() {
		if f.source == nil && !f.again { // each is read more than once
			if _, err := f.Content(ctx, o.Temp); err != nil {
				return nil, fmt.Errorf("%s: %w", f.name, err)
			}
		}
	}
	files, err := shortened(ctx, in.Files())
	if err != nil {
		return nil, err
	}
	for len(files) > 1 && files[0].isBlank(ctx) {
		files = files[1:]
	}
	first := newReader(files[0], *o)
	defer first.release()
	if err := first.detect(ctx); err != nil {
		return nil, err
	}
	l := first.layout
	j := &joined{format: l.Format, haveOneLayout: o.notes == nil}
	isUnion := o.SQL.UnionByName == readoptions.Yes && o.notes == nil
	if l.Format == CSV && (isUnion || o.SQL.Order != nil) {
		if all, err := in.concatenateUnion(ctx, files, o); all != nil || err != nil {
			return all, err
		}
	}
	switch l.Format {
	case CSV:
		err = j.addCSV(ctx, first, files)
	case JSON:
		if err = j.addJSON(ctx, files, o); err == nil {
			j.checkKeys(ctx, o)
		}
		o.Rows, o.SQL.InArray = "", readoptions.Default
		o.SQL.JSON.Whole, o.SQL.JSON.Raw = false, false
	default:
		err = j.addSoR(ctx, files, *o)
	}
	if errors.Is(err, errHasHeader) {
		o.Header = WithHeader
		return in.concatenate(ctx, o)
	}
	if err != nil {
		return nil, err
	}
	all := &Input{name: files[0].name, joined: j, again: in.again, close: in.close}
	if j.skips == nil {
		j.skips = make([]int64, len(j.files))
	}
	if slices.ContainsFunc(j.files, func(f *Input) bool { return f.source == nil }) {
		all.stream = j.open
	} else {
		all.source, err = j, j.place()
		if err != nil {
			return nil, err
		}
	}
	if l.Format != CSV {
		return all, nil
	}
	if l.Width > 1 || first.rewrite != nil || first.overruled {
		o.Delimiter, o.comments = l.Delimiter, l.Comments
	}
	if l.Width < 2 && l.Names == nil && l.Start == 0 {
		o.Header = NoHeader
	}
	o.allLines = o.readsLines()
	o.CSV = CSVOptions{Decimal: o.CSV.Decimal, Skip: o.CSV.Skip, Escape: `"`, Totals: keepTotals}
	o.SQL.Fields = readoptions.Fields{}
	if l.Encoded {
		o.CSV.Encoding = "utf-8"
	}
	return all, nil
}

// isBlank reports whether a file has no text. An error recurs when it is read.
func (in *Input) isBlank(ctx context.Context) bool {
	const most = 256
	text, err := in.Start(ctx, most)
	return err == nil && len(text) < most && len(bytes.TrimSpace(text)) == 0
}

// place computes the offsets of the files, all of which are Sources.
func (j *joined) place() error {
	for i, f := range j.files {
		n := f.source.Size()
		j.starts, j.skips[i] = append(j.starts, j.size), min(j.skips[i], n)
		j.size += n - j.skips[i]
		if n == j.skips[i] || i == len(j.files)-1 {
			continue
		}
		var last [1]byte
		if _, err := f.source.ReadAt(last[:], n-1); err != nil && !errors.Is(err, io.EOF) {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		if last[0] != '\n' {
			j.size++
		}
	}
	return nil
}

// addDoubts adds warnings about one of the files.
func (j *joined) addDoubts(file string, doubts []string) {
	const most = 5
	for _, d := range doubts {
		if len(j.doubts) < most {
			j.doubts = append(j.doubts, file+": "+d)
		} else {
			j.moreDoubts++
		}
	}
}

// complete adds to a report the details of the individual files.
func (j *joined) complete(r *Report) {
	r.Latin, r.Problems = j.latin, slices.Concat(j.headerWarnings, r.Problems)
	r.Doubts = slices.Concat(r.Doubts, j.doubts)
	if j.moreDoubts > 0 {
		r.Doubts = append(r.Doubts, count(j.moreDoubts, "more warning")+" about the headers and columns of its files")
	}
	for _, t := range j.totals {
		r.Totals = append(r.Totals, t()...)
	}
	if r.Invalid > 0 {
		r.InvalidFile, r.InvalidLine = j.files[j.at(r.invalidAt)].name, 0
	}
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
	if s.text, err = f.reopen(s.ctx, s.read); err != nil {
		return fmt.Errorf("%s: %w", f.name, err)
	}
	if _, err := io.CopyN(io.Discard, s.text, s.skips[s.at]); err != nil && !errors.Is(err, io.EOF) {
		return fmt.Errorf("%s: %w", f.name, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.starts = append(s.starts, s.pos)
	s.at++
	return nil
}

func (s *joinedStream) Close() error {
	text := s.text
	s.text = nil
	if text == nil {
		return nil
	}
	return text.Close()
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
