package objstore

import "context"

// Folder reads and writes whole files below one address, without patterns and without a cache. A
// name is a relative path with slashes. Any number of goroutines may use a Folder.
type Folder interface {
	// Names returns those of the files in a subdirectory, which need not exist.
	Names(ctx context.Context, dir string) ([]string, error)
	// Has reports whether a file has some content. A server is asked only for its size.
	Has(ctx context.Context, name string, content []byte) (bool, error)
	// Get returns a file, or its first bytes if it has more than limit. The error for a missing
	// one is fs.ErrNotExist.
	Get(ctx context.Context, name string, limit int64) ([]byte, error)
	// Put replaces a file atomically.
	Put(ctx context.Context, name string, content []byte) error
	// Sync makes the files that were put into a subdirectory outlast a crash.
	Sync(dir string) error
	Close()
}

// FolderStore is a Store that has folders.
type FolderStore interface {
	// Folder opens one, which need not have files.
	Folder(ctx context.Context, address Address) (Folder, error)
}
