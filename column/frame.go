package column

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/zeebo/xxh3"
)

// Errors of reading bytes. The text around them says what was read.
var (
	// ErrCorrupt says that the bytes are not what was written, or not of the kind asked for.
	ErrCorrupt = errors.New("corrupt")
	// ErrVersion says that a newer version of this program wrote the bytes.
	ErrVersion = errors.New("written by a newer version")
)

// Kind is the kind of a frame's payload.
type Kind uint8

// The kinds of frames.
const (
	KindArray    Kind = 1 + iota // Array.AppendBytes
	KindDict                     // Dict.AppendBytes
	KindManifest                 // the manifest of a table
	KindIndex                    // the index of a file of many values
	KindEntry                    // an entry of the catalogue
	KindValue                    // a value whose content the store does not know
	KindRows                     // AppendRows
)

// String returns the name of the kind.
func (k Kind) String() string {
	switch k {
	case KindArray:
		return "array"
	case KindDict:
		return "dictionary"
	case KindManifest:
		return "manifest"
	case KindIndex:
		return "index"
	case KindEntry:
		return "catalogue entry"
	case KindValue:
		return "value"
	case KindRows:
		return "rows"
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}

// A frame is a header of FrameHeader bytes and a payload:
//
//	 0  4  magic "EAU2"
//	 4  2  format version, little-endian as are all numbers
//	 6  1  kind
//	 7  1  zero
//	 8  8  XXH3-64 of all bytes behind this field, seeded with the first eight bytes
//	16  8  length of the payload
//	24 40  zero
//
// Later format versions must keep the header and the checksum as they are, so that readers can tell
// damage from a newer version.
const (
	FrameHeader   = 64 // bytes before the payload
	frameVersion  = 1
	packedVersion = 2 // packed arrays and dictionaries; see AppendPacked
	pagedVersion  = 3 // the same; see AppendPaged
	typedVersion  = 4 // typed manifests; see AppendTypedManifest
	nestedVersion = 5 // nested arrays; see nested_bytes.go
	frameMagic    = "EAU2"
)

// AppendFrame appends payload to dst as a frame.
func AppendFrame(dst []byte, kind Kind, payload []byte) []byte {
	return appendFrameOf(dst, kind, frameVersion, payload)
}

// AppendTypedManifest is AppendFrame for a manifest with decimals, intervals, shapes and the like.
// Releases without these return ErrVersion for it, and so do not take it for damaged.
func AppendTypedManifest(dst, payload []byte) []byte {
	return appendFrameOf(dst, KindManifest, typedVersion, payload)
}

func appendFrameOf(dst []byte, kind Kind, version uint16, payload []byte) []byte {
	dst, at := beginFrame(dst)
	dst = append(dst, payload...)
	endFrameOf(dst[at:], kind, version)
	return dst
}

// beginFrame appends room for a header to dst, and returns the header's position. The caller
// appends the payload next.
func beginFrame(dst []byte) ([]byte, int) {
	return append(dst, make([]byte, FrameHeader)...), len(dst)
}

// endFrame fills in the header of the whole frame b.
func endFrame(b []byte, kind Kind) { endFrameOf(b, kind, frameVersion) }

func endFrameOf(b []byte, kind Kind, version uint16) {
	copy(b, frameMagic)
	binary.LittleEndian.PutUint16(b[4:], version)
	b[6] = byte(kind)
	binary.LittleEndian.PutUint64(b[16:], uint64(len(b)-FrameHeader))
	binary.LittleEndian.PutUint64(b[8:], frameSum(b))
}

func versionOf(b []byte) uint16 { return binary.LittleEndian.Uint16(b[4:]) }

func frameSum(b []byte) uint64 {
	return xxh3.HashSeed(b[16:], binary.LittleEndian.Uint64(b))
}

// FirstFrame returns the frame with which b begins, unchecked. whole is false if there is none, or
// if it is cut short.
func FirstFrame(b []byte) (frame []byte, whole bool) {
	if len(b) < FrameHeader || string(b[:4]) != frameMagic {
		return nil, false
	}
	n := binary.LittleEndian.Uint64(b[16:])
	if n > uint64(len(b)-FrameHeader) {
		return nil, false
	}
	return b[:FrameHeader+n], true
}

// SameFrame reports whether a damaged frame was once the same as b. Either its checksum or its
// payload must be intact.
func SameFrame(damaged, b []byte) bool {
	return len(damaged) >= FrameHeader && (bytes.Equal(damaged[8:16], b[8:16]) || bytes.Equal(damaged[FrameHeader:], b[FrameHeader:]))
}

// ReadFrame checks the frame b and returns its payload, which shares b's memory. The error wraps
// ErrCorrupt or ErrVersion.
func ReadFrame(b []byte, kind Kind) (payload []byte, err error) {
	if len(b) < FrameHeader {
		return nil, fmt.Errorf("read %v: %w: %d bytes are less than a header", kind, ErrCorrupt, len(b))
	}
	if string(b[:4]) != frameMagic {
		return nil, fmt.Errorf("read %v: %w: it does not begin with %q", kind, ErrCorrupt, frameMagic)
	}
	if sum := binary.LittleEndian.Uint64(b[8:]); sum != frameSum(b) {
		return nil, fmt.Errorf("read %v: %w: wrong checksum over %d bytes", kind, ErrCorrupt, len(b))
	}
	if v := versionOf(b); v > frameVersion && !IsPacked(b) && (v != typedVersion || kind != KindManifest) {
		return nil, fmt.Errorf("read %v: %w: it has format %d, which this program does not know", kind, ErrVersion, v)
	}
	if n := binary.LittleEndian.Uint64(b[16:]); n != uint64(len(b)-FrameHeader) {
		return nil, fmt.Errorf("read %v: %w: the payload has %d bytes instead of %d",
			kind, ErrCorrupt, len(b)-FrameHeader, n)
	}
	if k := Kind(b[6]); k != kind {
		return nil, fmt.Errorf("read %v: %w: it is of kind %v", kind, ErrCorrupt, k)
	}
	return b[FrameHeader:], nil
}
