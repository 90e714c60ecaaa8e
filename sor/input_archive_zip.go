package sor

import (
	"archive/zip"
	"compress/bzip2"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/zstd"
)

// zipMethods has the compressions of members, by their numbers.
var zipMethods = map[uint16]zip.Decompressor{
	zip.Deflate:          flate.NewReader,
	12:                   func(r io.Reader) io.ReadCloser { return io.NopCloser(bzip2.NewReader(r)) },
	zstd.ZipMethodWinZip: zstd.ZipDecompressor(),
}

// zipMembers returns the files in a ZIP archive.
func zipMembers(s Source) ([]archiveMember, error) {
	z, err := zip.NewReader(s, s.Size())
	switch {
	case errors.Is(err, zip.ErrFormat), errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return nil, errors.New("it is a ZIP archive that is damaged or cut short")
	case err != nil && !errors.Is(err, zip.ErrInsecurePath): // no name is used as a path
		return nil, err
	case len(z.File) > maxMembers:
		return nil, errMembers
	}
	for method, d := range zipMethods {
		z.RegisterDecompressor(method, d)
	}
	var members []archiveMember
	for _, f := range z.File {
		m := archiveMember{name: f.Name, size: int64(f.UncompressedSize64)}
		m.open = func(context.Context) (io.ReadCloser, error) { return f.Open() } // the reader verifies the checksum
		switch {
		case f.Mode().IsDir():
			continue
		case f.Flags&1 != 0:
			m.err = errors.New("is encrypted")
		case f.Mode()&fs.ModeSymlink != 0:
			m.err = errLink
		case f.Method != zip.Store && zipMethods[f.Method] == nil:
			m.err = fmt.Errorf("is compressed with method %d, and eau2 knows Deflate, bzip2 and zstd", f.Method)
		case m.size < 0:
			m.err = errors.New("is damaged")
		}
		members = append(members, m)
	}
	return members, nil
}

var errLink = errors.New("is a link")
