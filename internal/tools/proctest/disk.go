package proctest

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// Disk is a small file system in memory that a test can fill.
type Disk struct {
	dir string
}

// MountDisk mounts an empty disk of 300 MiB on an existing directory. It needs InWorld.
func MountDisk(t testing.TB, dir string) *Disk {
	configure(t, "mount -t tmpfs -o size=300m disk", dir)
	return &Disk{dir: dir}
}

func (d *Disk) ballast() string { return filepath.Join(d.dir, "ballast") }

// Fill takes all free space of the disk. A further call takes what has become free since.
func (d *Disk) Fill(t testing.TB) {
	f, err := os.OpenFile(d.ballast(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	zeros := make([]byte, 1<<20)
	for err == nil {
		_, err = f.Write(zeros)
	}
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("fill %s: %v", d.dir, err)
	}
}

// Free undoes Fill.
func (d *Disk) Free(t testing.TB) {
	if err := os.RemoveAll(d.ballast()); err != nil {
		t.Error(err)
	}
}

// Keep copies the files of the disk to DIR.disk, where they outlive the test.
func (d *Disk) Keep(t testing.TB) {
	d.Free(t)
	if err := os.CopyFS(d.dir+".disk", os.DirFS(d.dir)); err != nil {
		t.Log(err)
	}
}

// Unmount discards the disk and its files.
func (d *Disk) Unmount(t testing.TB) { configure(t, "umount", d.dir) }
