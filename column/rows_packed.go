package column

import (
	"encoding/binary"
	"fmt"
	"sync"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// Packed rows are a frame of KindRows in fewer bytes, for a slow network. The buffers with numbers,
// codes and offsets are packed as in a file, and all other bytes stay. With varints, they are:
//
//	the length of the frame
//	for each packed buffer: the bytes before it with their length, its number of values, and these
//	  as a column without NULLs (see packed.go)
//	the bytes after the last, with their length, and a 0

// mostPackedFrame limits a frame of rows that is packed.
const mostPackedFrame = 64 << 20

// spareValues has memory for the packed values of one buffer.
var spareValues = sync.Pool{New: func() any { return new([]byte) }}

// AppendPackedRows appends a frame that [AppendRows] wrote in a smaller form. It returns false, and
// dst as it was, if that saves less than an eighth. The frame must begin at a multiple of eight.
func AppendPackedRows(dst, frame []byte) (_ []byte, ok bool) {
	if len(frame) < minPackedBytes || len(frame) > mostPackedFrame {
		return dst, false
	}
	r, err := readStream(frame[FrameHeader:])
	if err != nil || r.rows == 0 || r.rows >= mostPackedRows {
		return dst, false
	}
	packed, done := binary.AppendUvarint(dst, uint64(len(frame))), 0
	values := spareValues.Get().(*[]byte)
	defer spareValues.Put(values)
	for _, c := range r.columns {
		numbers, n := batchColumn{typ: c.typ}, r.rows
		numbers.buffers[1] = c.buffers[1]
		if c.typ == arrow.BINARY {
			numbers.typ, n = arrow.INT32, n+1
		}
		at, size := offsetIn(frame, c.buffers[1]), n*(&packedColumn{typ: numbers.typ}).widthOfType()
		if size == 0 || size > 8*n || at < done || at+size > len(frame) {
			continue
		}
		if *values, err = numbers.appendPacked((*values)[:0], n, nil); err == nil {
			packed = binary.AppendUvarint(codec.AppendText(packed, frame[done:at]), uint64(n))
			packed, done = append(packed, *values...), at+size
		}
	}
	packed = append(codec.AppendText(packed, frame[done:]), 0)
	if len(packed)-len(dst) > len(frame)-len(frame)/8 {
		return dst, false
	}
	return packed, true
}

// offsetIn returns where part begins in whole. It is out of range if part lies elsewhere.
func offsetIn(whole, part []byte) int {
	return int(uintptr(unsafe.Pointer(unsafe.SliceData(part))) - uintptr(unsafe.Pointer(unsafe.SliceData(whole))))
}

// UnpackRows returns the frame of which [AppendPackedRows] made packed, with a capacity for at
// least extra more bytes. Only [ReadRows] verifies its checksum. The error wraps ErrCorrupt.
func UnpackRows(packed []byte, extra int) ([]byte, error) {
	in := &codec.Reader{B: packed}
	size := in.Count(mostPackedFrame)
	frame := uninit.Buffer(size + extra)
	for in.Err == nil {
		before := in.Bytes()
		if len(before) > size-len(frame) {
			break
		}
		frame = append(frame, before...)
		p := Packed{rows: in.Count(mostPackedRows)}
		if p.rows == 0 {
			break
		}
		c := p.parseColumn(in, nil)
		end := len(frame) + p.rows*c.width
		if in.Err != nil || c.isText() || c.width > 8 || len(frame)%8 != 0 || end > size {
			in.Failf("%d values of Arrow type %d at %d", p.rows, c.typ, len(frame))
		} else if err := p.readNumbers(&c, span{n: p.rows}, frame[len(frame):end], nil); err != nil {
			return nil, fmt.Errorf("unpack rows: %w", err)
		} else {
			frame = frame[:end]
		}
	}
	if len(frame) != size {
		in.Failf("%d bytes instead of %d", len(frame), size)
	}
	if err := in.End(); err != nil {
		return nil, fmt.Errorf("unpack rows: %w", corrupt(err))
	}
	return frame, nil
}
