package loaded

import (
	"encoding/binary"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/immutable"
)

// Every node has the whole record in memory, and in each snapshot of its log.
const (
	MaxFiles     = 250_000 // in the record of one table
	MaxNameBytes = 2048    // of a file's name and its ETag together
)

// Files is the record of a table, by the absolute paths or the URLs of the files.
type Files = immutable.Map[File]

// File is a file as it was loaded.
type File struct {
	Version
	Rows int64
	Time int64 // when it was read, in microseconds since 1970

	Checksum uint64 // the XXH3 of its first ChecksumBytes; 0 for a URL
}

// ChecksumBytes is the length of the part of a file that its Checksum covers.
const ChecksumBytes = 1 << 20

// Version tells the contents of a file apart.
type Version struct {
	Size     int64
	Modified int64  // in microseconds since 1970; 0 for a URL
	ETag     string // only for a URL, and only if its server has one
}

// Append appends the bytes of v.
func (v Version) Append(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(v.Size))
	return codec.AppendText(binary.AppendVarint(b, v.Modified), v.ETag)
}

// ReadVersion reads what Version.Append wrote.
func ReadVersion(r *codec.Reader) Version {
	return Version{Size: r.Size(), Modified: r.Varint(), ETag: r.Text()}
}

// allFiles is the name whose removal empties a record, so that a DROP need not list the files.
const allFiles = ""

// AppendChanges appends what makes next of old, which is nothing if they are equal. If one was
// derived from the other, the time depends only on the changes.
func AppendChanges(b []byte, old, next Files) []byte {
	if next.Len() == 0 && old.Len() > 0 {
		return codec.AppendFlag(codec.AppendText(b, allFiles), false)
	}
	for name := range next.Diff(old) {
		f, stays := next.Get(name), next.Has(name)
		if stays && old.Has(name) && old.Get(name) == f {
			continue
		}
		b = codec.AppendFlag(codec.AppendText(b, name), stays)
		if stays {
			b = binary.AppendUvarint(f.Version.Append(b), uint64(f.Rows))
			b = binary.AppendUvarint(binary.AppendVarint(b, f.Time), f.Checksum)
		}
	}
	return b
}

// ReadChanges returns files with the changes that the rest of r has.
func ReadChanges(r *codec.Reader, files Files) Files {
	for len(r.B) > 0 && r.Err == nil {
		name := r.Text()
		if r.Flag() {
			files.Set(name, File{Version: ReadVersion(r), Rows: r.Size(), Time: r.Varint(), Checksum: r.Uvarint()})
		} else if name == allFiles {
			files = Files{}
		} else {
			files.Delete(name)
		}
	}
	return files
}
