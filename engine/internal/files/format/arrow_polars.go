package format

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"

	flatbuffers "github.com/google/flatbuffers/go"
)

// These are numbers of the footer of an Arrow IPC file.
const (
	footerDictionaries, footerRecords = 8, 10 // the offsets of these fields in its table

	footerBlockSize = 24                // an element of either field; it begins with a message's offset
	footerEnd       = 4 + len("ARROW1") // the length of the footer and the magic follow it
)

// hasBareSchema reports whether the schema at an offset lacks the prefix with its length, as in the
// files of Polars. It then begins with the offset of its root, which is too small for a length.
func (r *arrowReader) hasBareSchema(at int64) bool {
	const shortestMessage = 16
	var b [4]byte
	_, err := r.source.ReadAt(b[:], at)
	first := binary.LittleEndian.Uint32(b[:])
	return err == nil && first > 0 && first < shortestMessage
}

// readBareSchema reads a schema without a prefix, and returns the offset of the next message.
func (r *arrowReader) readBareSchema(at int64) (next int64, err error) {
	end, next, err := r.schemaEnd()
	if err != nil {
		return 0, err
	}
	if end <= at || end-at > math.MaxInt32 {
		return 0, fmt.Errorf("%w: its footer leaves no room for the schema", errArrow)
	}
	const prefix = 8
	framed := make([]byte, prefix+end-at)
	binary.LittleEndian.PutUint32(framed, math.MaxUint32)
	binary.LittleEndian.PutUint32(framed[4:], uint32(end-at))
	if _, err := r.source.ReadAt(framed[prefix:], at); err != nil {
		return 0, err
	}
	source := bytes.NewReader(framed)
	_, _, m, err := r.message(source, 0)
	if err != nil {
		return 0, err
	}
	return next, r.readSchema(source, m)
}

// schemaEnd finds in the footer where the schema ends, and where the messages after it begin. If
// there are none, next is the end of the file.
func (r *arrowReader) schemaEnd() (end, next int64, err error) {
	next = r.source.Size()
	last := make([]byte, footerEnd)
	if _, err := r.source.ReadAt(last, next-int64(len(last))); err != nil {
		return 0, 0, err
	}
	size := int64(binary.LittleEndian.Uint32(last))
	end = next - int64(len(last)) - size
	if end < 0 || string(last[4:]) != "ARROW1" {
		return 0, 0, fmt.Errorf("%w: it has no footer", errArrow)
	}
	b := make([]byte, size)
	if _, err := r.source.ReadAt(b, end); err != nil {
		return 0, 0, err
	}
	footer := &flatbuffers.Table{Bytes: b, Pos: flatbuffers.GetUOffsetT(b)}
	for _, slot := range []flatbuffers.VOffsetT{footerDictionaries, footerRecords} {
		block, n := checkVector(footer, slot, footerBlockSize)
		for range n {
			next = min(next, footer.GetInt64(block))
			block += footerBlockSize
		}
	}
	return min(end, next), next, nil
}
