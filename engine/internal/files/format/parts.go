package format

import (
	"bytes"
	"errors"
	"io"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/sor"
)

// Part describes the bytes of some consecutive rows of a file. Several processes can each make
// parts with CopyPart, and a Joiner puts them together.
type Part struct {
	Rows     int64
	Text     int64        `json:",omitempty"` // the length of the text before gzip
	Sum      uint32       `json:",omitempty"` // the CRC-32 of that text
	Parquet  parquet.Part `json:",omitzero"`
	Warnings [][3][]byte  `json:",omitempty"` // the fields of each warning

	opensFile bool
}

// HasParts reports whether a file with these options can be made of parts. Each ends a row group,
// so these would not have a given size.
func (f *Format) HasParts(o Options) bool {
	hasSizes := o.FileBytes != 0 || o.Parquet.GroupRows != 0 || o.Parquet.GroupBytes != 0
	return !hasSizes && (f.IsParallel() || f.Format == fileformat.SoR)
}

// OpeningRows returns how many rows are written differently at the beginning of a file.
func (f *Format) OpeningRows() int {
	if f.Format == fileformat.SoR {
		return sor.DefaultSample
	}
	return 0
}

// CopyPart is Copy for a part, which must have rows. opensFile says that it begins with the
// OpeningRows.
func (f *Format) CopyPart(
	w io.Writer, columns []column.Field, o Options, opensFile bool, next func() (*vector.Batch, error),
) (p Part, err error) {
	var warnings []warning
	o.kept, o.Warn, p.opensFile = &warnings, func(string) {}, opensFile
	// A part often has a little more than a usual chunk, which would leave a tiny row group.
	o.Parquet.GroupRows = column.ChunkRows * 5 / 4
	p.Rows, err = f.copy(w, columns, o, &p, next)
	for _, w := range warnings {
		p.Warnings = append(p.Warnings, [3][]byte{[]byte(w.name), []byte(w.what), []byte(w.message)})
	}
	return p, err
}

// begin makes a new Writer leave out what is around the rows. It returns what replaces its Close.
func (p *Part) begin(w Writer) (end func() error) {
	switch w := w.(type) {
	case *text:
		w.b, w.end = nil, ""
	case sorWriter:
		if !p.opensFile {
			_ = w.Flush() // ends the OpeningRows, and has nothing to write
		}
	case parquetWriter:
		w.BeginPart()
		return func() (err error) {
			defer w.converter.Join()
			p.Parquet, err = w.EndPart()
			return err
		}
	}
	return w.Close
}

// Joiner writes a file of parts. For each, call Begin, Append with its bytes, and End.
type Joiner struct {
	Rows int64 // the rows of all parts so far

	out       func([]byte) error
	packed    io.WriteCloser
	frame     Writer // gets no rows, and so writes only what is around them
	converter Converter
	opening   int
	size      int64 // the bytes of the current part
}

// NewJoiner returns a Joiner that passes the bytes of the file to out, which may keep them.
func (f *Format) NewJoiner(out func([]byte) error, columns []column.Field, o Options) (_ *Joiner, err error) {
	j := &Joiner{out: out, packed: plain{cloningWriter(out)}, converter: o.Converter, opening: f.OpeningRows()}
	if f.Open == nil {
		j.packed = compress(j.packed, o)
	}
	j.frame, err = f.NewWriter(j.packed, columns, o)
	return j, err
}

type cloningWriter func([]byte) error

func (w cloningWriter) Write(b []byte) (int, error) { return len(b), w(bytes.Clone(b)) }

// Begin writes what precedes the next part.
func (j *Joiner) Begin() (err error) {
	j.size = 0
	switch w := j.frame.(type) {
	case *text:
		if j.Rows > 0 {
			w.b = append(w.b, w.between...)
		}
		err = w.flush()
	case parquetWriter:
		err = w.WriteMagic()
	}
	if c, ok := j.packed.(*compressor); ok {
		return c.flush()
	}
	return err
}

// Append writes bytes of the current part. They must not change any more.
func (j *Joiner) Append(b []byte) error {
	j.size += int64(len(b))
	return j.out(b)
}

var errShortPart = errors.New("a part of the file has too few rows")

// End ends the current part. The first must have the OpeningRows.
func (j *Joiner) End(p Part) error {
	j.Rows += p.Rows
	if p.Rows < 1 || j.Rows < int64(j.opening) {
		return errShortPart
	}
	for _, w := range p.Warnings {
		j.converter.warnOnce(string(w[0]), string(w[1]), func() string { return string(w[2]) })
	}
	if c, ok := j.packed.(*compressor); ok {
		c.size, c.sum = c.size+p.Text, joinSums(c.sum, p.Sum, p.Text)
	}
	if w, ok := j.frame.(parquetWriter); ok {
		return w.AddPart(p.Parquet, j.size)
	}
	return nil
}

// Close writes the end of the file. A Joiner that has failed needs no Close.
func (j *Joiner) Close() error { return errors.Join(j.frame.Close(), j.packed.Close()) }
