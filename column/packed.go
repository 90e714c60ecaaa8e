package column

import (
	"encoding/binary"
	"errors"
	"fmt"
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
// strings are their lengths, in blocks, and then their text in zstd.

// Limits of what is packed.
const (
	minPackedBytes = 4 << 10 // bytes of a frame
	mostPackedRows = 1 << 21
	mostPackedText = 256 << 20
	textWindow     = 1 << 20 // of zstd
)

var errNotPacked = errors.New("the values cannot be packed")

// AppendPacked appends frame, which the AppendBytes of an Array or a Dict has written, in its
// packed form. It appends frame as it is if that saves less than an eighth, or if frame is damaged.
// ReadArray and ReadDict read both forms, and return the same values to the last bit.
func AppendPacked(dst, frame []byte) []byte {
	if len(frame) < minPackedBytes || IsPacked(frame) {
		return append(dst, frame...)
	}
	kind := Kind(frame[6])
	packed, at := beginFrame(dst)
	r, err := readBatch(frame, kind)
	if err == nil {
		packed, err = r.appendPacked(packed)
	}
	if err != nil || len(packed)-at > len(frame)-len(frame)/8 {
		return append(packed[:at], frame...)
	}
	endFrameOf(packed[at:], kind, packedVersion)
	return packed
}

// IsPacked reports whether a frame has the packed form. It does not check the frame.
func IsPacked(frame []byte) bool {
	return len(frame) >= FrameHeader && binary.LittleEndian.Uint16(frame[4:]) == packedVersion &&
		(Kind(frame[6]) == KindArray || Kind(frame[6]) == KindDict)
}

// AppendUnpacked appends a packed frame as AppendBytes has written it.
func AppendUnpacked(dst, frame []byte) ([]byte, error) {
	if len(frame) >= FrameHeader && Kind(frame[6]) == KindDict {
		d, err := ReadDict(frame)
		if err != nil {
			return nil, err
		}
		return d.AppendBytes(dst)
	}
	a, err := readArray(frame)
	if err != nil {
		return nil, err
	}
	return a.AppendBytes(dst)
}

// readBatch checks a frame in either form, and returns its record batch.
func readBatch(frame []byte, kind Kind) (r *batch, err error) {
	payload, err := ReadFrame(frame, kind)
	if err != nil {
		return nil, err
	}
	if IsPacked(frame) {
		r, err = readPacked(payload)
	} else {
		r, err = readStream(payload)
	}
	if err != nil {
		return nil, fmt.Errorf("read %v: %w", kind, err)
	}
	return r, nil
}

func (r *batch) appendPacked(dst []byte) (_ []byte, err error) {
	if r.rows == 0 || r.rows > mostPackedRows || len(r.columns) > 2 {
		return dst, errNotPacked
	}
	dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(r.rows)), uint64(len(r.meta)))
	for _, text := range r.meta {
		dst = codec.AppendText(dst, text)
	}
	dst = append(dst, byte(len(r.columns)))
	for i := 0; i < len(r.columns) && err == nil; i++ {
		dst, err = r.columns[i].appendPacked(dst, r.rows)
	}
	return dst, err
}

func (c *batchColumn) appendPacked(dst []byte, n int) (_ []byte, err error) {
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

// integerCodec packs and reads the buffer of integers of one type.
type integerCodec struct {
	pack  func(dst, buffer []byte, n int, valid []byte) ([]byte, error)
	read  func(r *codec.Reader, n int, valid []byte) []byte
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
		func(r *codec.Reader, n int, valid []byte) []byte { return bytesOf(readIntegers[T](r, n, valid)) },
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
