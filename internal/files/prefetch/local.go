package prefetch

import (
	"os"
	"slices"
)

// A local file has no blocks. A plan tells the kernel to read its ranges into the page cache, which
// reads ahead only after a reader that goes straight on.

// Local is a local file other than an os.File. It must be comparable.
type Local interface {
	// WithOpen calls use with the open file, unless that fails.
	WithOpen(use func(*os.File))
}

// IsCold reports whether the page cache lacks the end of some of the ranges of local files. It does
// not wait for a disk. Only then is a Plan for them worth its time.
func IsCold(ranges []Range) bool {
	return slices.ContainsFunc(resolve(nil, ranges...), func(r Range) (isCold bool) {
		r.withDescriptor(func(fd int) { isCold = wouldWait(fd, r.At+r.N-1) })
		return isCold
	})
}

// advise asks the kernel to read some ranges, until p ends.
func (p *Plan) advise(ranges []Range) {
	const most = 128 << 10 // Linux ignores what exceeds the readahead of the device, which may be this
	for _, r := range ranges {
		r.withDescriptor(func(fd int) {
			for at := r.At; at < r.At+r.N && p.ctx.Err() == nil; at += most {
				willNeed(fd, at, min(most, r.At+r.N-at))
			}
		})
	}
}

// withDescriptor calls use if r is of an open local file.
func (r Range) withDescriptor(use func(fd int)) {
	control := func(f *os.File) {
		if raw, err := f.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { use(int(fd)) }) // a closed file needs no advice
		}
	}
	switch f := r.File.(type) {
	case *os.File:
		control(f)
	case Local:
		f.WithOpen(control)
	}
}
