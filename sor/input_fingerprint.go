package sor

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/osfile"
	"github.com/zeebo/xxh3"
)

// Fingerprint identifies a file by its size and some of its blocks. Two files with the same
// Fingerprint count as the same file.
type Fingerprint struct {
	Size int64
	Sum  uint64 // a hash of blocks spread over the file, or of a whole small file
}

// Number and size of the blocks that a Fingerprint looks at.
const (
	printBlocks      = 64
	fingerprintBytes = 4 << 10
)

// Fingerprint returns the Fingerprint of the input. sliced is false for a pipe or a compressed
// file: such an input has no Fingerprint, and can only be read from its beginning, so several
// readers cannot share it in slices.
func (in *Input) Fingerprint(ctx context.Context) (f Fingerprint, sliced bool, err error) {
	if in.source == nil || in.isArchive(ctx) {
		return f, false, nil
	}
	f.Size = in.source.Size()
	h := xxh3.New()
	buf := make([]byte, fingerprintBytes)
	last := max(f.Size-fingerprintBytes, 0) // the start of the last block
	blocks := min((f.Size+fingerprintBytes-1)/fingerprintBytes, printBlocks)
	for i := range blocks {
		if err := ctx.Err(); err != nil {
			return f, true, err
		}
		at := i * fingerprintBytes
		if blocks == printBlocks {
			at = int64(float64(last) * float64(i) / (printBlocks - 1))
		}
		b := buf[:min(fingerprintBytes, f.Size-at)]
		if n, err := in.source.ReadAt(b, at); n < len(b) {
			return f, true, fmt.Errorf("read %s at byte %d: %w", in.name, at, err)
		}
		h.Write(b)
	}
	f.Sum = h.Sum64()
	return f, true, nil
}

// Stamp identifies a state of a file: as long as the Stamp is the same, the file has not changed.
type Stamp struct {
	Regular           bool   // the file can be read again, unlike a pipe
	device, inode     uint64 // 0 if the system has none
	size              int64
	modified, changed int64 // times in nanoseconds
}

// StampOf returns the Stamp of the file that Open would read. It returns the same errors as Open.
//
// The Stamp of several files, see [Files], changes when one of them does, or when files come or go.
func StampOf(path string) (Stamp, error) {
	if paths := Files(path); len(paths) > 1 {
		all, h := Stamp{Regular: true}, xxh3.New()
		for _, p := range paths {
			s, err := stampOne(p)
			if err != nil {
				return s, err
			}
			fmt.Fprintln(h, p, s)
			all.Regular = all.Regular && s.Regular
			all.changed, all.size = max(all.changed, s.changed), all.size+s.size
		}
		all.modified = int64(h.Sum64())
		return all, nil
	} else if len(paths) == 1 {
		path = paths[0]
	}
	return stampOne(path)
}

// stampOne returns the Stamp of a single file, whatever characters its name has.
func stampOne(path string) (Stamp, error) {
	if found := objstore.Found(path); found != nil {
		return Stamp{Regular: true, size: found[0].Size, modified: int64(xxh3.HashString(path + found[0].Version))}, nil
	}
	s, err := stateOf(path)
	if err != nil {
		return Stamp{}, fileset.OpenError(path, err)
	}
	return Stamp{s.Regular, s.Device, s.Inode, s.Size, s.Modified, s.Changed}, nil
}

func stateOf(path string) (osfile.State, error) {
	if path == "-" {
		return osfile.StateOf(os.Stdin)
	}
	return osfile.StateAt(path)
}

// SameFile reports whether two stamps are of one file, even if it has changed.
func (s Stamp) SameFile(o Stamp) bool { return s.device == o.device && s.inode == o.inode }

// Version returns the Stamp as a string that is the same on all machines that share the file
// system. That of a copy of the file differs.
func (s Stamp) Version() string { return fmt.Sprint(s.inode, s.size, s.modified, s.changed) }

// Settled reports whether the next change of the file will change its Stamp. Right after a change
// it may not, because the clocks of file systems advance in steps of up to 10 ms.
func (s Stamp) Settled() bool { return time.Since(time.Unix(0, s.changed)) > 50*time.Millisecond }

// Size returns the number of bytes in the file, or in all files of a pattern.
func (s Stamp) Size() int64 { return s.size }
