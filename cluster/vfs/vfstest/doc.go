// Package vfstest simulates a disk for tests of crash safety. A [Disk] is a file system in memory
// that records its operations, fails when a test says so, and knows what a crash would lose.
//
//	disk := vfstest.NewDisk()
//	disk.Fail(func(op vfstest.Op) error { … }) // an error for this operation, nil to let it pass
//	…
//	after := disk.Crash(vfstest.Forget, nil) // what the next start finds
//
// This package is low-level. Programs that use package engine do not need it.
package vfstest
