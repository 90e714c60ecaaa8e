// Package vfs is the file system that package cluster uses: the few operations that a store of
// immutable files needs. They are behind an interface, so that tests can inject errors and crashes
// with package vfstest.
//
// This package is low-level. Programs that use package engine do not need it.
//
// The rules are those of POSIX. The content of a file survives a crash once [File.Sync] has
// returned. A change of a directory entry (a file is created, renamed or removed) survives a crash
// once [FS.SyncDir] has returned for the directory. To be whole after a crash, a store must
// therefore write a file under a temporary name, sync it, rename it, and sync the directory:
//
//	f, err := fs.Create("t.pack.tmp")
//	f.WriteAt(data, 0); f.Sync(); f.Close()
//	fs.Rename("t.pack.tmp", "t.pack")
//	fs.SyncDir(".")
package vfs
