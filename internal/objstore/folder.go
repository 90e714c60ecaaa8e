package objstore

import "context"

// Folder reads and writes whole files below one address, without patterns and without a cache. A
// name is a relative path with slashes. The error for a missing file is fs.ErrNotExist. Any number
// of goroutines may use a Folder.
type Folder interface {
	// Names returns those of the files in a subdirectory, which need not exist.
	Names(ctx context.Context, dir string) ([]string, error)
	// Size returns the number of bytes in a file.
	Size(ctx context.Context, name string) (int64, error)
	// Get returns a file, or its first bytes if it has more than limit.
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
