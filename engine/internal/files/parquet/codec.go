package parquet

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/aperturerobotics/go-brotli-decoder"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// codec is the compression of pages.
type codec int

const (
	uncompressed codec = 0
	snappyCodec  codec = 1
	gzipCodec    codec = 2
	brotliCodec  codec = 4
	lz4Framed    codec = 5
	zstdCodec    codec = 6
	lz4Codec     codec = 7
)

var decompressors = sync.OnceValues(func() (*zstd.Decoder, error) {
	return zstd.NewReader(nil, zstd.WithDecodeAllCapLimit(true))
})

// compressors has the idle encoders for each speed of zstd. One that is shared would have tables
// for each core, however few threads use it.
var compressors [zstd.SpeedBestCompression + 1]sync.Pool

// appendZstd appends src, compressed at a level.
func appendZstd(dst, src []byte, level int) []byte {
	speed := zstd.EncoderLevelFromZstd(cmp.Or(level, 3))
	z, ok := compressors[speed].Get().(*zstd.Encoder)
	if !ok { // the options are valid
		z, _ = zstd.NewWriter(nil,
			zstd.WithEncoderLevel(speed), zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true))
	}
	defer compressors[speed].Put(z)
	return z.EncodeAll(src, dst)
}

var gzipWriters = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

// pack returns src compressed, in the memory of buf if it fits. level is that of zstd, or 0.
func (c codec) pack(buf, src []byte, level int) []byte {
	switch c {
	case snappyCodec:
		// snappy.Encode is half as fast, and saves little.
		return s2.EncodeSnappy(resize(buf[:0], s2.MaxEncodedLen(len(src))), src)
	case zstdCodec:
		return appendZstd(buf[:0], src, level)
	case gzipCodec:
		z, packed := gzipWriters.Get().(*gzip.Writer), bytes.NewBuffer(buf[:0])
		defer gzipWriters.Put(z)
		z.Reset(packed)
		_, _ = z.Write(src) // a buffer takes all
		_ = z.Close()
		return packed.Bytes()
	case lz4Codec:
		buf = resize(buf[:0], lz4.CompressBlockBound(len(src)))
		n, _ := lz4.CompressBlock(src, buf, nil) // it cannot fail with that much room
		return buf[:n]
	}
	return append(buf[:0], src...)
}

// unpack decompresses src into dst. dst has the length that the file states.
func (c codec) unpack(dst, src []byte) error {
	n, err := 0, error(nil)
	switch c {
	case uncompressed:
		n = copy(dst, src)
	case snappyCodec:
		if n, err = snappy.DecodedLen(src); err == nil && n == len(dst) {
			_, err = snappy.Decode(dst, src)
		}
	case gzipCodec:
		var z *gzip.Reader
		if z, err = gzip.NewReader(bytes.NewReader(src)); err == nil {
			n, err = decompressAll(z, dst)
		}
	case zstdCodec:
		var z *zstd.Decoder
		if z, err = decompressors(); err == nil {
			var out []byte
			out, err = z.DecodeAll(src, dst[:0:len(dst)])
			n = len(out)
		}
	case lz4Codec:
		n, err = lz4.UncompressBlock(src, dst)
	case lz4Framed:
		n, err = decompressFramed(dst, src)
	case brotliCodec:
		n, err = decompressAll(brotli.NewReader(bytes.NewReader(src)), dst)
	default:
		return fmt.Errorf("it is compressed in a way that eau2 does not read (codec %d)", c)
	}
	if err != nil || n != len(dst) {
		return damaged("a page cannot be uncompressed")
	}
	return nil
}

// decompressAll reads dst from r. r must have no more bytes, and may check them all at its end.
func decompressAll(r io.Reader, dst []byte) (n int, err error) {
	if n, err = io.ReadFull(r, dst); err != nil {
		return n, err
	}
	if more, err := r.Read(make([]byte, 1)); more > 0 || !errors.Is(err, io.EOF) {
		return n + more, err
	}
	return n, nil
}

// decompressFramed decompresses the LZ4 blocks of Hadoop. Each is prefixed by its two lengths. Some
// writers leave the lengths out.
func decompressFramed(dst, src []byte) (n int, err error) {
	for b := src; len(b) > 0; {
		if len(b) < 8 {
			return lz4.UncompressBlock(src, dst)
		}
		full, packed := binary.BigEndian.Uint32(b), binary.BigEndian.Uint32(b[4:])
		b = b[8:]
		if uint64(packed) > uint64(len(b)) || uint64(full) > uint64(len(dst)-n) {
			return lz4.UncompressBlock(src, dst)
		}
		m, err := lz4.UncompressBlock(b[:packed], dst[n:n+int(full)])
		if err != nil {
			return lz4.UncompressBlock(src, dst)
		}
		n, b = n+m, b[packed:]
	}
	return n, nil
}
