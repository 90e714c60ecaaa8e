package wire

import (
	"encoding/binary"
	"fmt"
	"io"

	"google.golang.org/grpc/encoding"
	_ "google.golang.org/grpc/encoding/proto" // the codec of all messages but frames
	"google.golang.org/grpc/mem"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// frame is a FlightData message. Sending does not copy its body. Receiving copies the body once,
// into memory that is aligned as Arrow needs it.
type frame struct {
	command  []byte   // the command of the FlightDescriptor, in the first frame of a request
	header   []byte   // an Arrow IPC message without its body
	metadata []byte   // app_metadata
	body     [][]byte // sent one after the other; a received body is one piece
	gone     gone     // closed when the body has been sent, which must be one piece; may be nil
	err      error    // set if the received bytes are not a FlightData message

	compressed mem.Buffer // is sent in place of the body, once; see compressedFor

	spare []byte // memory that unmarshal may use for the body
}

// The fields of FlightData and FlightDescriptor, and protobuf's wire types.
const (
	fieldDescriptor = 1
	fieldHeader     = 2
	fieldMetadata   = 3
	fieldBody       = 1000
	fieldCompressed = 1001 // not Arrow's: only a receiver that has agreed gets it

	fieldKind    = 1
	fieldCommand = 2
	kindCommand  = 2 // the FlightDescriptor has a command, not a path

	typeVarint  = 0
	typeFixed64 = 1
	typeBytes   = 2
	typeFixed32 = 5
)

// bodyBytes returns the length of the body.
func (f *frame) bodyBytes() (n int) {
	for _, b := range f.body {
		n += len(b)
	}
	return n
}

// size returns the length of a message that is not the first of a request.
func (f *frame) size() int { return len(f.header) + len(f.metadata) + f.bodyBytes() }

// marshal returns f encoded for protobuf. The result shares the memory of the body.
func (f *frame) marshal() mem.BufferSlice {
	b := make([]byte, 0, len(f.command)+len(f.header)+len(f.metadata)+64)
	if f.command != nil {
		var d []byte
		d = binary.AppendUvarint(d, fieldKind<<3|typeVarint)
		d = binary.AppendUvarint(d, kindCommand)
		d = appendField(d, fieldCommand, f.command)
		b = appendField(b, fieldDescriptor, d)
	}
	if len(f.header) > 0 {
		b = appendField(b, fieldHeader, f.header)
	}
	if len(f.metadata) > 0 {
		b = appendField(b, fieldMetadata, f.metadata)
	}
	if f.compressed != nil {
		b = binary.AppendUvarint(b, fieldCompressed<<3|typeBytes)
		return mem.BufferSlice{mem.SliceBuffer(binary.AppendUvarint(b, uint64(f.compressed.Len()))), f.compressed}
	}
	n := f.bodyBytes()
	if n == 0 {
		return mem.BufferSlice{mem.SliceBuffer(b)}
	}
	b = binary.AppendUvarint(b, fieldBody<<3|typeBytes)
	b = binary.AppendUvarint(b, uint64(n))
	out := mem.BufferSlice{mem.SliceBuffer(b)}
	if f.gone != nil {
		return append(out, mem.NewBuffer(&f.body[0], f.gone))
	}
	for _, p := range f.body {
		if len(p) > 0 {
			out = append(out, mem.SliceBuffer(p))
		}
	}
	return out
}

func appendField(b []byte, field uint64, value []byte) []byte {
	b = binary.AppendUvarint(b, field<<3|typeBytes)
	b = binary.AppendUvarint(b, uint64(len(value)))
	return append(b, value...)
}

// source is a message, or a part of one, from which frames are read.
type source interface {
	io.Reader
	io.ByteReader
	Remaining() int
}

// unmarshal reads a FlightData message into f, which must be empty. It skips unknown fields.
func (f *frame) unmarshal(r source) error {
	return readFields(r, func(field uint64, n int) (err error) {
		switch field {
		case fieldDescriptor:
			var d []byte
			if d, err = readBytes(r, n); err != nil {
				return err
			}
			f.command, err = commandOf(d)
		case fieldHeader:
			f.header, err = readBytes(r, n)
		case fieldMetadata:
			f.metadata, err = readBytes(r, n)
		case fieldBody:
			body := f.newBody(n)
			if _, err = io.ReadFull(r, body); err == nil {
				f.body = [][]byte{body}
			}
		case fieldCompressed:
			err = f.readCompressed(r, n)
		default:
			err = skip(r, n)
		}
		return err
	})
}

// newBody returns n bytes for the body, which must all be overwritten.
func (f *frame) newBody(n int) []byte {
	if cap(f.spare) < n || n == 0 {
		f.spare = uninit.Buffer(n)
	}
	body := f.spare[:n]
	f.spare = nil
	return body
}

// commandOf returns the command of a FlightDescriptor.
func commandOf(descriptor []byte) (command []byte, err error) {
	r := mem.BufferSlice{mem.SliceBuffer(descriptor)}.Reader()
	err = readFields(r, func(field uint64, n int) (err error) {
		if field != fieldCommand {
			return skip(r, n)
		}
		command, err = readBytes(r, n)
		return err
	})
	return command, err
}

// readFields calls take for every field that contains bytes, and skips the others. take must read n
// bytes from r.
func readFields(r source, take func(field uint64, n int) error) error {
	for r.Remaining() > 0 {
		key, err := binary.ReadUvarint(r)
		if err != nil {
			return fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
		}
		var n int
		switch key & 7 {
		case typeVarint:
			_, err = binary.ReadUvarint(r)
		case typeFixed64:
			err = skip(r, 8)
		case typeFixed32:
			err = skip(r, 4)
		case typeBytes:
			if n, err = readLength(r); err == nil {
				err = take(key>>3, n)
			}
		default:
			err = fmt.Errorf("wire type %d", key&7)
		}
		if err != nil {
			return fmt.Errorf("%w: field %d: %w", cluster.ErrGarbled, key>>3, err)
		}
	}
	return nil
}

// readLength reads the length of a field. It returns an error if fewer bytes are left.
func readLength(r source) (int, error) {
	n, err := binary.ReadUvarint(r)
	if err == nil && n > uint64(r.Remaining()) {
		err = io.ErrUnexpectedEOF
	}
	return int(n), err
}

func readBytes(r source, n int) ([]byte, error) {
	b := make([]byte, n)
	_, err := io.ReadFull(r, b)
	return b, err
}

func skip(r source, n int) error {
	_, err := io.CopyN(io.Discard, r, int64(n))
	return err
}

// codec encodes frames and answers. For all other messages it is gRPC's own codec.
type codec struct{ encoding.CodecV2 }

func newCodec() codec { return codec{encoding.GetCodecV2("proto")} }

func (c codec) Marshal(v any) (mem.BufferSlice, error) {
	switch m := v.(type) {
	case *frame:
		return m.marshal(), nil
	case answer:
		return mem.BufferSlice{mem.NewBuffer(&m.bytes, m.gone)}, nil
	}
	return c.CodecV2.Marshal(v)
}

func (c codec) Unmarshal(data mem.BufferSlice, v any) error {
	f, ok := v.(*frame)
	if !ok {
		return c.CodecV2.Unmarshal(data, v)
	}
	r := data.Reader()
	defer r.Close()
	f.err = f.unmarshal(r) // gRPC would turn the error into text
	return nil
}
