package objstore

import "context"

// Folder reads and writes whole files below one address, without patterns and without a cache. A
// name is a relative path with slashes. Any number of goroutines may use a Folder.
type Folder interface {
	// Names returns those of the files in a subdirectory, which need not exist.
	Names(ctx context.Context, dir string) ([]string, error)
	// Has reports whether a file has a size and a SHA-256. A server is asked only for the size.
	Has(ctx context.Context, name string, size int64, sum [32]byte) (bool, error)
	// Get returns a file, or its first bytes if it has more than limit. The error for a missing
	// one is fs.ErrNotExist.
	Get(ctx context.Context, name string, limit int64) ([]byte, error)
	// Put replaces a file atomically.
	Put(ctx context.Context, name string, content []byte) error
	// Remove deletes a file, which need not exist.
	Remove(ctx context.Context, name string) error
	// Sync makes the changes of a subdirectory outlast a crash.
	Sync(dir string) error
	Close()
}

// FolderStore is a Store that has folders.
type FolderStore interface {
	// Folder opens one, which need not have files.
	Folder(ctx context.Context, address Address) (Folder, error)
}
