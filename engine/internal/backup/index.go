package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"iter"
	"math"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/schemacodec"
)

const (
	magic       = "eau2 backup\n"
	format      = 2
	plainFormat = 1 // has no deletion vectors

	maxFileBytes = math.MaxInt32 // the limit of an index or a column
)

// Index says what one backup has.
type Index struct {
	Time     time.Time
	Warnings []string // what it lacks
	Objects  []Object
	Damage   error // why its copy was read, or nil

	// Roles is the encoded outline of all roles, or "". It names those in the rights of Objects, also
	// after Select. It is not in the stream, since an older node would restore the roles.
	Roles string
}

// Totals are the sums of an Index.
type Totals struct {
	Tables, Views, Macros, Rows int64
	Bytes                       int64 // the size of all columns, shared ones included
}

// Totals adds up the objects of x.
func (x *Index) Totals() (t Totals) {
	for _, o := range x.Objects {
		switch {
		case o.IsTable():
			t.Tables++
		case names.Table.Has(o.Name):
			t.Views++
		case names.Macro.Has(o.Name):
			t.Macros++
		}
		rows, bytes := o.Size()
		t.Rows += rows
		t.Bytes += bytes
	}
	return t
}

// columns returns those of all chunks.
func (x *Index) columns() iter.Seq[storedColumn] {
	return func(yield func(storedColumn) bool) {
		for _, o := range x.Objects {
			for _, c := range o.Chunks {
				for _, s := range c.files {
					if !yield(s) {
						return
					}
				}
			}
		}
	}
}

// files returns the set of those that x needs.
func (x *Index) files() map[file]bool {
	all := map[file]bool{}
	for s := range x.columns() {
		for _, f := range s.files() {
			all[f] = true
		}
	}
	return all
}

func appendNumber[T int | int64](b []byte, n T) []byte { return binary.AppendUvarint(b, uint64(n)) }

// encode uses the oldest format that can hold x.
func (x *Index) encode() []byte {
	for s := range x.columns() {
		if s.deletedRows > 0 {
			return x.encodeIn(format)
		}
	}
	return x.encodeIn(plainFormat)
}

func (x *Index) encodeIn(number int) []byte {
	b := appendNumber(appendNumber([]byte(magic), number), max(x.Time.UnixMicro(), 0))
	b = appendNumber(b, len(x.Warnings))
	for _, w := range x.Warnings {
		b = codec.AppendText(b, w)
	}
	b = appendNumber(b, len(x.Objects))
	for _, o := range x.Objects {
		b = codec.AppendText(codec.AppendText(b, o.Name), o.Text)
		b = codec.AppendText(b, string(schemacodec.Encode(o.Schema, o.Loaded)))
		b = appendNumber(b, len(o.Chunks))
		for _, c := range o.Chunks {
			b = appendNumber(b, c.Rows)
			for _, s := range c.files {
				b = appendFile(b, s.file)
				if number > plainFormat {
					b = appendDeletions(b, s)
				}
			}
		}
	}
	return withChecksum(b)
}

func appendFile(b []byte, f file) []byte { return append(appendNumber(b, f.size), f.hash[:]...) }

func appendDeletions(b []byte, s storedColumn) []byte {
	b = appendNumber(b, s.deletedRows)
	if s.deletedRows == 0 {
		return b
	}
	return appendFile(appendFile(b, s.deletions), s.live)
}

func withChecksum(b []byte) []byte {
	sum := sha256.Sum256(b)
	return append(b, sum[:]...)
}

// decodeIndex reads what encode wrote. The error wraps column.ErrCorrupt or column.ErrVersion.
func decodeIndex(b []byte) (*Index, error) {
	end := len(b) - sha256.Size
	if end < len(magic) || !bytes.HasPrefix(b, []byte(magic)) || sha256.Sum256(b[:end]) != hash(b[end:]) {
		return nil, errChecksum
	}
	r := &codec.Reader{B: b[len(magic):end]}
	number := r.Uvarint()
	if number > format {
		return nil, fmt.Errorf("%w: it has format %d, and this program reads %d", column.ErrVersion, number, format)
	}
	x := &Index{Time: time.UnixMicro(r.Size()).UTC()}
	for n := r.Count(len(r.B)); n > 0 && r.Err == nil; n-- {
		x.Warnings = append(x.Warnings, r.Text())
	}
	seen := map[string]bool{}
	for n := r.Count(len(r.B)); n > 0 && r.Err == nil; n-- {
		o := newObject(r.Text(), r.Text())
		if err := schemacodec.Decode(r.Bytes(), o.Schema, &o.Loaded); err != nil {
			return nil, fmt.Errorf("%s: %w", o, err)
		}
		o.Chunks = readChunks(r, len(o.Schema.Columns), number > plainFormat)
		if seen[o.Name] || !o.isValid() {
			r.Failf("%q cannot be among its objects", o.Name)
		}
		seen[o.Name], x.Objects = true, append(x.Objects, o)
	}
	if err := r.End(); err != nil {
		return nil, fmt.Errorf("%w: %w", column.ErrCorrupt, err)
	}
	x.outlineRoles()
	return x, nil
}

func readChunks(r *codec.Reader, columns int, hasDeletions bool) (chunks []Chunk) {
	for n := r.Count(len(r.B)); n > 0 && r.Err == nil; n-- {
		c := Chunk{Rows: r.Count(math.MaxInt32), files: make([]storedColumn, columns)}
		for col := range c.files {
			s := &c.files[col]
			s.file = readFile(r)
			if hasDeletions {
				s.deletedRows = r.Count(math.MaxInt32 - c.Rows)
			}
			if s.deletedRows > 0 {
				s.deletions, s.live = readFile(r), readFile(r)
			}
		}
		chunks = append(chunks, c)
	}
	return chunks
}

func readFile(r *codec.Reader) file {
	f := file{size: int64(r.Count(maxFileBytes))}
	for i := range f.hash {
		f.hash[i] = r.Byte()
	}
	return f
}
