//lint:file-ignore SA1019 S2 is deprecated, but it is what nodes of earlier releases read.

package wire

import (
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/klauspost/compress/s2"
	"google.golang.org/grpc/mem"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/system/bandwidth"
)

// A compressed body is its length as a varint, and then a segment for each segmentBytes of it. A
// segment has a byte for its codec, its own length in four bytes, and its data. A sample
// chooses the codec. zstd would save a quarter more, but one core would not keep up with 1 Gbit/s.
const (
	codecNone    = iota
	codecS2      // for repeated strings
	codecDigrams // for a text of numbers
)

const (
	segmentBytes  = 256 << 10
	segmentHeader = 5
	sampleBytes   = 8 << 10

	// The sizes of the bodies that are compressed.
	minCompressedBytes = 1 << 10
	maxCompressedBytes = maxMessageIn
)

// offersCompression is what each end of a link tells the other if it reads compressed bodies.
const offersCompression = 1

// compressionKey is the metadata with which the client of a put offers to compress, and the server
// accepts. Each call asks anew, since an older release may have taken the place of the server.
const compressionKey = "eau2-compression"

// segmentScratch is the memory for compressing or reading one segment.
type segmentScratch struct {
	digrams digramCoder
	bytes   []byte
}

var spareScratch = sync.Pool{New: func() any {
	return &segmentScratch{bytes: make([]byte, s2.MaxEncodedLen(segmentBytes))}
}}

// bodyPool is a mem.BufferPool. Unlike gRPC's, it does not clear its buffers.
type bodyPool struct{ spare sync.Pool }

var spareBodies bodyPool

func (p *bodyPool) Get(n int) *[]byte {
	b, ok := p.spare.Get().(*[]byte)
	if !ok {
		b = new([]byte)
	}
	*b = slices.Grow((*b)[:0], n)[:n]
	return b
}

func (p *bodyPool) Put(b *[]byte) { p.spare.Put(b) }

// compressedFor returns f with a compressed body if m is slow, and that saves an eighth.
func (f frame) compressedFor(m *bandwidth.Meter) frame {
	n := f.bodyBytes()
	if len(f.body) != 1 || n < minCompressedBytes || n > maxCompressedBytes || !m.IsSlow() {
		return f
	}
	s, body := spareScratch.Get().(*segmentScratch), spareBodies.Get(0)
	defer spareScratch.Put(s)
	*body = binary.AppendUvarint(*body, uint64(n))
	for segment := range slices.Chunk(f.body[0], segmentBytes) {
		codec, data := s.compress(segment)
		*body = append(binary.LittleEndian.AppendUint32(append(*body, codec), uint32(len(data))), data...)
	}
	if len(*body) > n-n/8 {
		spareBodies.Put(body)
		return f
	}
	if f.gone != nil {
		close(f.gone)
	}
	f.body, f.gone, f.compressed = nil, nil, mem.NewBuffer(body, &spareBodies)
	return f
}

// compress returns the codec and the data of a segment. They are valid until the next call.
func (s *segmentScratch) compress(segment []byte) (codec byte, data []byte) {
	n := min(len(segment), sampleBytes)
	sample := segment[(len(segment)-n)/2:][:n]
	byS2, byDigrams := len(s2.Encode(s.bytes, sample)), s.digrams.learn(sample)
	switch {
	case min(byS2, byDigrams) > n-n/8:
	case byS2 < byDigrams-byDigrams/8: // it is much slower
		codec, data = codecS2, s2.Encode(s.bytes, segment)
	default:
		codec, data = codecDigrams, s.digrams.encode(s.bytes[:0], segment)
	}
	if data == nil || len(data) >= len(segment) {
		return codecNone, segment
	}
	return codec, data
}

// readCompressed reads a compressed body of n bytes into f.
func (f *frame) readCompressed(r source, n int) error {
	rest := r.Remaining() - n
	size, err := binary.ReadUvarint(r)
	if err != nil || size > maxCompressedBytes || f.body != nil { // many bodies would multiply the work
		return fmt.Errorf("%w: a compressed body of %d bytes", cluster.ErrGarbled, size)
	}
	s := spareScratch.Get().(*segmentScratch)
	defer spareScratch.Put(s)
	body := f.newBody(int(size))
	for segment := range slices.Chunk(body, segmentBytes) {
		if err := s.read(r, segment); err != nil {
			return err
		}
	}
	if r.Remaining() != rest {
		return fmt.Errorf("%w: the segments do not end with the body", cluster.ErrGarbled)
	}
	f.body = [][]byte{body}
	return nil
}

// read fills a segment.
func (s *segmentScratch) read(r source, segment []byte) error {
	if _, err := io.ReadFull(r, s.bytes[:segmentHeader]); err != nil {
		return err
	}
	codec, n := s.bytes[0], binary.LittleEndian.Uint32(s.bytes[1:])
	if codec == codecNone && n == uint32(len(segment)) {
		_, err := io.ReadFull(r, segment)
		return err
	}
	data := s.bytes[:min(n, segmentBytes)]
	if _, err := io.ReadFull(r, data); err != nil {
		return err
	}
	if codec == codecDigrams && decodeDigrams(segment, data) {
		return nil
	}
	if size, _ := s2.DecodedLen(data); codec == codecS2 && size == len(segment) {
		_, err := s2.Decode(segment, data)
		return err
	}
	return fmt.Errorf("%w: a segment of codec %d", cluster.ErrGarbled, codec)
}
