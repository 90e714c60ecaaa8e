package storage

import (
	"math/rand/v2"
	"sync"
	"syscall"

	"github.com/eau2db/eau2/internal/system/errno"
)

// To drop a table or delete its rows, a directory must first write: a tombstone, or a log. So it
// keeps some space for that in a file, which it removes when such a write finds the disk full. New
// rows never get that space, because the file is written again before them.
const (
	reserveFile  = "eau2.reserve"
	reserveSize  = 1 << 20
	reserveBlock = 64 << 10
)

// spaceReserve is the state of the reserveFile.
type spaceReserve struct {
	freed  sync.RWMutex // keeps other writes from taking the freed space; it comes before mu
	mu     sync.Mutex   // comes after that of the log, and before that of the Directory
	wanted bool
	whole  bool // the file is known to have reserveSize
}

// Reserve makes the directory keep its reserve from now on. Otherwise it does so when it has a
// large table.
func (d *Directory) Reserve() { d.fillReserve(true) }

// fillReserve writes as much of the reserve as fits, if it is wanted now or was before.
func (d *Directory) fillReserve(wanted bool) {
	r := &d.reserve
	r.mu.Lock()
	defer r.mu.Unlock()
	r.wanted = r.wanted || wanted
	if r.wanted && !r.whole && d.writable() == nil {
		r.whole = d.hasReserve() || d.writeReserve() == nil
	}
}

func (d *Directory) hasReserve() bool {
	m, err := d.fs.Map(d.file(reserveFile))
	if err != nil {
		return false
	}
	defer m.Close()
	return len(m.Bytes()) == reserveSize
}

// writeReserve writes the file, and leaves what it has written after an error. It needs no sync,
// because its content does not matter.
func (d *Directory) writeReserve() error {
	f, err := d.fs.Create(d.file(reserveFile))
	if err != nil {
		return err
	}
	random, block := rand.NewChaCha8([32]byte{}), make([]byte, reserveBlock)
	for off := int64(0); off < reserveSize && err == nil; off += reserveBlock {
		_, _ = random.Read(block) // a file system may store zeros in no space
		_, err = f.WriteAt(block, off)
	}
	return WithCleanup(err, f.Close())
}

// withReserve calls write. If the disk is full, it removes the reserve and calls write again.
func (d *Directory) withReserve(write func() error) error {
	err := write()
	if !errno.Is(err, syscall.ENOSPC) && !errno.Is(err, syscall.EDQUOT) || d.writable() != nil {
		return err
	}
	r := &d.reserve
	r.freed.Lock()
	defer r.freed.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	d.unmapping.wait()
	if d.fs.Remove(d.file(reserveFile)) == nil { // else a holder of freed may have had its space
		r.wanted, r.whole = true, false
		_ = d.fs.SyncDir(d.path) // some file systems reuse the blocks only after this
	}
	return write()
}
