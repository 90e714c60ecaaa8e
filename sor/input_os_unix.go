//go:build unix

package sor

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// ReadFlags are what a file should be opened with, so that opening a pipe does not wait for a
// writer.
const ReadFlags = os.O_RDONLY | unix.O_NONBLOCK

func stat(path string) (Stamp, error) {
	var st unix.Stat_t
	err := error(unix.EINTR)
	for errors.Is(err, unix.EINTR) {
		if path == "-" {
			err = unix.Fstat(int(os.Stdin.Fd()), &st)
		} else {
			err = unix.Stat(path, &st)
		}
	}
	if err != nil {
		return Stamp{}, &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	return Stamp{
		Regular: st.Mode&unix.S_IFMT == unix.S_IFREG,
		device:  uint64(st.Dev), inode: uint64(st.Ino), size: st.Size,
		modified: st.Mtim.Nano(), changed: st.Ctim.Nano(),
	}, nil
}

// interruptible returns a reader of a pipe, terminal or device. A read ends at most 50 ms after
// ctx, even while there is nothing to read.
func interruptible(ctx context.Context, f *os.File) io.Reader {
	return &polled{ctx: ctx, f: f}
}

type polled struct {
	ctx context.Context
	f   *os.File
}

func (p *polled) Read(b []byte) (int, error) {
	fds := []unix.PollFd{{Fd: int32(p.f.Fd()), Events: unix.POLLIN}}
	for {
		if err := p.ctx.Err(); err != nil {
			return 0, err
		}
		n, err := unix.Poll(fds, 50)
		if n > 0 || err != nil && !errors.Is(err, unix.EINTR) {
			return p.f.Read(b)
		}
	}
}
