package lakehouse

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"sync"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/sor"
)

// OpenFile is a data file while its deleted rows are marked. Any number of goroutines may use it.
type OpenFile struct {
	*File
	Content sor.Source

	rows    int64
	reserve func(bytes int64) error

	mu    sync.Mutex // guards table.Deleted
	table format.TableFile
}

// Delete marks the rows at some positions as deleted.
func (f *OpenFile) Delete(positions []int64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.table.Deleted == nil && len(positions) > 0 {
		words := (f.rows + 63) / 64
		if err := f.reserve(2 * 8 * words); err != nil { // the reader cuts a copy into chunks
			return err
		}
		f.table.Deleted = make([]uint64, words)
	}
	for _, at := range positions {
		if at < 0 || at >= f.rows {
			return fmt.Errorf("it deletes row %d of a file with %d rows", at, f.rows)
		}
		f.table.Deleted[at>>6] |= 1 << (at & 63)
	}
	return nil
}

// Vector says where a deletion vector is. Iceberg and Delta store it alike: its size, a magic
// number and a Roaring bitmap of 64 bits, and a checksum.
type Vector struct {
	Of          *OpenFile
	File        Stored
	Offset      int64
	Size        int64 // includes the size field and the checksum
	Cardinality int64
}

const (
	vectorMagic    = 1681511377
	vectorFrame    = 8 // bytes of the size and the checksum
	maxVectorBytes = 256 << 20
)

var errVector = errors.New("a deletion vector is damaged")

// DeleteVectors marks the rows in some deletion vectors as deleted.
func (f *Finder) DeleteVectors(vectors []Vector) error {
	return f.request(len(vectors), func(i int) error { return vectors[i].apply(f) })
}

func (v Vector) apply(files *Finder) error {
	return files.WithFile(v.File, func(s sor.Source) error {
		switch {
		case v.Offset < 0 || v.Size < vectorFrame || v.Size > s.Size()-v.Offset:
			return fmt.Errorf("%w: it is not within its file", errVector)
		case v.Size > maxVectorBytes:
			return fmt.Errorf("a deletion vector has more than %d MB", maxVectorBytes>>20)
		}
		if err := v.Of.reserve(v.Size); err != nil {
			return err
		}
		b := make([]byte, v.Size)
		if n, err := s.ReadAt(b, v.Offset); n < len(b) {
			return err
		}
		body := b[4 : len(b)-4]
		if binary.BigEndian.Uint32(b) != uint32(len(body)) || binary.BigEndian.Uint32(b[len(b)-4:]) != crc32.ChecksumIEEE(body) {
			return fmt.Errorf("%w: it has another size or checksum", errVector)
		}
		return v.Of.deleteBitmap(body, v.Cardinality)
	})
}

// deleteBitmap marks the rows in the magic number and the bitmap of a deletion vector.
func (f *OpenFile) deleteBitmap(b []byte, cardinality int64) error {
	const header = 12 // the magic number, and the number of bitmaps of 32 bits
	if len(b) < header {
		return errVector
	}
	if binary.LittleEndian.Uint32(b) != vectorMagic {
		return Unsupported("a deletion vector in another format than the portable one")
	}
	rest, last := b[header:], int64(-1)
	positions := make([]int64, 0, 1024)
	for range binary.LittleEndian.Uint64(b[4:]) {
		var low roaring.Bitmap
		size, err := low.ReadFrom(bytes.NewReader(rest[min(4, len(rest)):]))
		if err != nil {
			return errVector
		}
		high := int64(binary.LittleEndian.Uint32(rest)) << 32
		low.Iterate(func(row uint32) bool {
			if high|int64(row) <= last {
				err = errVector
				return false
			}
			last, cardinality = high|int64(row), cardinality-1
			positions = append(positions, last)
			if len(positions) == cap(positions) {
				err, positions = f.Delete(positions), positions[:0]
			}
			return err == nil
		})
		if err != nil {
			return err
		}
		rest = rest[4+size:]
	}
	if cardinality != 0 {
		return fmt.Errorf("%w: it has another number of rows than the metadata says", errVector)
	}
	return f.Delete(positions)
}
