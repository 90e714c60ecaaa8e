package format

import (
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/files/fileformat"
)

// WorkerBytes returns about the memory that each of o.Threads adds to that of a Writer.
func (f *Format) WorkerBytes(o Options) int64 {
	if f.Format == fileformat.Parquet {
		return parquet.WriterBytes(o.Budget)
	}
	bytes := 3*o.bufferBytes() + 2*partBytes // the batches, and their text
	if f.Open == nil && isCompressed(o.Compression) {
		bytes += 2*o.bufferBytes() + encoderBytes[o.Compression]
	}
	return bytes
}

// encoderBytes has about the memory of the tables and the window of an encoder.
var encoderBytes = map[string]int64{"gzip": 1 << 20, "zstd": 6 << 20}

func isCompressed(compression string) bool { return encoderBytes[compression] > 0 }

const minBufferBytes, maxBufferBytes = 256 << 10, 4 << 20

// bufferBytes returns how much text a thread works on at a time: in batches that wait for their
// turn, or in a block that it compresses.
func (o *Options) bufferBytes() int64 {
	if o.Budget == 0 {
		return maxBufferBytes
	}
	return min(max(o.Budget/64, minBufferBytes), maxBufferBytes)
}
