package column

import (
	"encoding/binary"
	"errors"
	"sync"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/klauspost/compress/zstd"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
)

// A packed frame has the record batch of an array or a dictionary in fewer bytes, and cannot be
// used in place. Its payload has, with varints for numbers and lengths:
//
//	the number of rows
//	the number of texts in the metadata, and each text
//	the number of columns
//	for each column its Arrow type, its number of NULLs, their bitmap, and its values
//
// Integers and codes are bit-packed in blocks, FLOATs are decimals (see packed_numbers.go), and
// strings are their lengths, in blocks, and then their text in zstd. A paged frame has symbols
// instead (see symbol.go), and ends with an index (see packed_pages.go).

// Limits of what is packed.
const (
	minPackedBytes = 4 << 10 // bytes of a frame
	minPagedBytes  = 128 << 10
	mostPackedRows = 1 << 21 // older releases read no more; a child may have more
	mostPackedText = 256 << 20
	textWindow     = 1 << 20 // zstd's window size
)

var errNotPacked = errors.New("the values cannot be packed")

// AppendPacked appends frame, which the AppendBytes of an Array or a Dict has written, in its
// packed form. It appends frame as it is if that saves less than an eighth, or if frame is damaged.
// ReadArray and ReadDict read both forms, and return the same values to the last bit.
func AppendPacked(dst, frame []byte) []byte {
	return appendPacked(dst, frame, nil)
}

// AppendPaged is AppendPacked, but a large frame becomes a paged one. An [Unpacker] reads any rows
// of that without reading or checking the others.
func AppendPaged(dst, frame []byte) []byte {
	if len(frame) < minPagedBytes {
		return AppendPacked(dst, frame)
	}
	return appendPacked(dst, frame, new(Packer))
}

// appendPacked is AppendPacked. With a Packer, the frame becomes a paged one.
func appendPacked(dst, frame []byte, pager *Packer) []byte {
	if len(frame) < minPackedBytes || IsPacked(frame) {
		return append(dst, frame...)
	}
	if r, err := new(Unpacker).batch(frame, Kind(frame[6]), nil); err == nil && r.rows <= mostPackedRows {
		var ok bool
		if dst, ok = r.appendFrame(dst, pager, Kind(frame[6]), len(frame)); ok {
			return dst
		}
	}
	return append(dst, frame...)
}

// appendFrame appends r as a packed frame, but only if that saves an eighth of size.
func (r *batch) appendFrame(dst []byte, pager *Packer, kind Kind, size int) (_ []byte, ok bool) {
	dst, at := beginFrame(dst)
	dst, err := r.appendPacked(dst, pager)
	if err != nil || len(dst)-at > size-size/8 {
		return dst[:at], false
	}
	version := uint16(packedVersion)
	if pager != nil {
		dst, version = appendIndex(dst, at+FrameHeader), pagedVersion
	}
	endFrameOf(dst[at:], kind, version)
	return dst, true
}

// IsPacked reports whether a frame has the packed form, with or without pages. It does not check
// the frame.
func IsPacked(frame []byte) bool {
	return IsNestedFrame(frame) || len(frame) >= FrameHeader && (versionOf(frame) == packedVersion || versionOf(frame) == pagedVersion) &&
		(Kind(frame[6]) == KindArray || Kind(frame[6]) == KindDict)
}

// IsSeekable reports whether an Unpacker reads any range of the rows of a frame at its share of the
// cost of all. It does not check the frame.
func IsSeekable(frame []byte) bool {
	if !IsPacked(frame) || IsNestedFrame(frame) {
		return false
	}
	if versionOf(frame) == pagedVersion {
		return true
	}
	p, err := parseFrame(frame, false)
	return err == nil && !p.columns[0].isText()
}

// AppendUnpacked appends a packed frame as AppendBytes has written it.
func AppendUnpacked(dst, frame []byte) ([]byte, error) {
	if IsNestedFrame(frame) {
		return append(dst, frame...), nil
	}
	if len(frame) >= FrameHeader && Kind(frame[6]) == KindDict {
		d, err := ReadDict(frame)
		if err != nil {
			return nil, err
		}
		return d.AppendBytes(dst)
	}
	a, err := new(Unpacker).Array(frame, nil)
	if err != nil {
		return nil, err
	}
	return a.AppendBytes(dst)
}

func (r *batch) appendPacked(dst []byte, pager *Packer) (_ []byte, err error) {
	if r.rows == 0 || len(r.columns) > 2 {
		return dst, errNotPacked
	}
	dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(r.rows)), uint64(len(r.meta)))
	for _, text := range r.meta {
		dst = codec.AppendText(dst, text)
	}
	dst = append(dst, byte(len(r.columns)))
	for i := 0; i < len(r.columns) && err == nil; i++ {
		dst, err = r.columns[i].appendPacked(dst, r.rows, pager)
	}
	return dst, err
}

func (c *batchColumn) appendPacked(dst []byte, n int, pager *Packer) (_ []byte, err error) {
	if c.late != nil {
		c.buffers[1] = c.late()
	}
	var valid []byte
	if c.nulls > 0 {
		if valid, err = first(c.buffers[0], (n+7)/8); err != nil {
			return dst, err
		}
	}
	dst = binary.AppendUvarint(append(dst, byte(c.typ)), uint64(c.nulls))
	dst = append(binary.AppendUvarint(dst, uint64(len(valid))), valid...)
	if numbers, ok := packedIntegers[c.typ]; ok {
		return numbers.pack(dst, c.buffers[1], n, valid)
	}
	switch c.typ {
	case arrow.FIXED_SIZE_BINARY:
		return appendUUIDs(dst, c.buffers[1], n)
	case arrow.FLOAT64:
		floats, err := values[float64](c.buffers[1], n)
		if err != nil || !zeroIfNull(floats, valid) {
			return dst, errNotPacked
		}
		if dst, ok := appendDecimals(dst, floats, valid); ok {
			return dst, nil
		}
	case arrow.STRING, arrow.BINARY:
		off, text, err := textBuffers(c, n)
		if err != nil || len(text) > mostPackedText {
			return dst, errNotPacked
		}
		if pager != nil {
			return pager.appendSymbols(dst, off, text)
		}
		lengths := make([]int32, n)
		for i := range lengths {
			lengths[i] = off[i+1] - off[i]
		}
		zipped := textPacker().EncodeAll(text, make([]byte, 0, len(text)/2))
		return append(binary.AppendUvarint(appendIntegers(dst, lengths, nil), uint64(len(zipped))), zipped...), nil
	}
	return dst, errNotPacked
}

// zeroIfNull reports whether the NULL rows have the value that they get when they are read.
func zeroIfNull[T kernel.Integer | float64](v []T, valid []byte) bool {
	zero := true
	eachNull(valid, 0, len(v), func(i int) { zero = zero && v[i] == 0 })
	return zero
}

// integerCodec packs the buffer of integers of one type.
type integerCodec struct {
	pack  func(dst, buffer []byte, n int, valid []byte) ([]byte, error)
	width int // bytes of a number
}

func codecOf[T int8 | int16 | int32 | int64 | uint8 | uint16 | uint32]() integerCodec {
	return integerCodec{
		func(dst, buffer []byte, n int, valid []byte) ([]byte, error) {
			numbers, err := values[T](buffer, n)
			if err != nil || !zeroIfNull(numbers, valid) {
				return dst, errNotPacked
			}
			return appendIntegers(dst, numbers, valid), nil
		},
		int(unsafe.Sizeof(T(0))),
	}
}

var packedIntegers = map[arrow.Type]integerCodec{
	arrow.INT8: codecOf[int8](), arrow.INT16: codecOf[int16](), arrow.INT32: codecOf[int32](), arrow.INT64: codecOf[int64](),
	arrow.UINT8: codecOf[uint8](), arrow.UINT16: codecOf[uint16](), arrow.UINT32: codecOf[uint32](),
}

// Only options can make these fail. The frame has a checksum already.
var (
	textPacker = sync.OnceValue(func() *zstd.Encoder {
		z, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderCRC(false), zstd.WithWindowSize(textWindow))
		return z
	})
	textReader = sync.OnceValue(func() *zstd.Decoder {
		z, _ := zstd.NewReader(nil, zstd.WithDecodeAllCapLimit(true), zstd.WithDecoderConcurrency(0))
		return z
	})
)
