package objstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// MultipartStore is a Store that takes a file in parts, before its size is known.
type MultipartStore interface {
	// Multipart sends no request. It returns nil if the server needs the size of the file first.
	Multipart(ctx context.Context, address Address) (Multipart, error)
}

// Multipart is the upload of one file in parts. Complete or Abort must follow Begin.
type Multipart interface {
	Begin(ctx context.Context) error
	// PutPart sends the part with a number from 1 on. Several may be sent at a time.
	PutPart(ctx context.Context, number int, content *io.SectionReader) error
	// Complete replaces the file atomically.
	Complete(ctx context.Context) error
	// Abort removes the parts, even if ctx has ended.
	Abort(ctx context.Context)
}

const (
	partsInFlight = 32
	filesInFlight = 64
	// lingerTime is how long a cancelled Upload waits for a response that it needs to clean up.
	lingerTime = 3 * time.Second
)

// S3 allows maxParts of up to maxPartBytes. Some servers also want all but the last to have one
// size, so parts begin to grow only after 62 GiB. They then reach S3's largest file.
const (
	maxParts, equalParts, partsPerDoubling = 10_000, 8_000, 100
	firstPartBytes, maxPartBytes           = 8 << 20, 5 << 30
)

// partBytes returns the size of the part with a number.
func partBytes(number int) int64 {
	doublings := (max(number-equalParts, 0) + partsPerDoubling - 1) / partsPerDoubling
	return min(int64(firstPartBytes)<<doublings, maxPartBytes)
}

// Upload writes the file at an address, or new files below it. None is visible before Commit, but
// the parts of large ones are sent while they are written. Bytes wait in temporary files, so they
// take no memory, and a request can be retried. Any number of goroutines may use an Upload, each
// with its own files. Close it after use.
type Upload struct {
	store   Store
	address Address
	space   *tempfile.Space
	ctx     context.Context // ends with the first error of a part
	cancel  context.CancelCauseFunc
	parts   task.Group
	room    chan struct{} // has an element for each part in flight

	wasEmpty bool // HasFiles has seen that there are none

	mu    sync.Mutex
	files []*uploadFile
	names map[string]bool
	small *tempfile.File // has the files without parts, one after the other; may be nil
}

// NewUpload sends no request.
func NewUpload(ctx context.Context, address Address) (*Upload, error) {
	store, err := StoreOf(address)
	if err != nil {
		return nil, err
	}
	u := &Upload{store: store, address: address, space: tempfile.SpaceOf(ctx, ""), names: map[string]bool{}}
	u.ctx, u.cancel = context.WithCancelCause(ctx)
	fit := u.space.Limit / 4 / firstPartBytes // the query may need the rest
	u.room = make(chan struct{}, min(max(fit, 1), partsInFlight))
	return u, nil
}

// HasFiles is Store.HasFiles for the address of u, and false after an error. If it finds none, new
// files replace none, so a Commit that fails removes those that it has sent, if the Store can.
func (u *Upload) HasFiles() bool {
	has, err := u.store.HasFiles(u.ctx, u.address)
	u.wasEmpty = !has && err == nil
	return has
}

// IsMarker reports whether a key is that of a folder, or of a file such as _SUCCESS.
func IsMarker(key string) bool {
	_, name := path.Split(key)
	return name == "" || name[0] == '.' || name[0] == '_'
}

// Create begins the file whose address is that of u followed by a name, which may be empty. It
// returns fs.ErrExist if u has that file. The file must be closed before Commit.
func (u *Upload) Create(name string) (io.WriteCloser, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.names[name] {
		return nil, fs.ErrExist
	}
	temp, err := u.createTemp()
	if err != nil {
		return nil, err
	}
	f := &uploadFile{upload: u, name: name, next: temp}
	u.names[name], u.files = true, append(u.files, f)
	return f, nil
}

func (u *Upload) createTemp() (*tempfile.File, error) {
	temp, err := u.space.CreateTemp()
	if errors.As(err, new(*fs.PathError)) { // callers would drop the path, as if the URL were meant
		return nil, fmt.Errorf("make a temporary file: %v", err)
	}
	return temp, err
}

// keep takes over the temporary file of a file without parts, and returns the content. Thousands of
// them could not all stay open.
func (u *Upload) keep(temp *tempfile.File) (*io.SectionReader, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.small == nil {
		u.small = temp
		return contentOf(temp), nil
	}
	defer temp.Close()
	at := u.small.Size()
	n, err := io.Copy(u.small, contentOf(temp))
	return io.NewSectionReader(u.small, at, n), err
}

func contentOf(temp *tempfile.File) *io.SectionReader {
	return io.NewSectionReader(temp, 0, temp.Size())
}

// Commit waits for the parts, and makes all files visible.
func (u *Upload) Commit() error {
	schedule.JobOf(u.ctx).Pause()
	_ = u.parts.Wait() // the context has the first error
	if err := context.Cause(u.ctx); err != nil {
		return err
	}
	folders, canRemove := u.store.(FolderStore)
	ctx := u.ctx
	if canRemove = canRemove && u.wasEmpty; canRemove {
		var stop func()
		ctx, stop = lingering(ctx) // only the responses tell what to remove
		defer stop()
	}
	u.forEach(u.ctx, u.files, func(f *uploadFile) error { return f.commit(ctx) })
	committed := slices.DeleteFunc(slices.Clone(u.files), func(f *uploadFile) bool { return !f.isCommitted })
	if len(committed) == len(u.files) {
		return nil
	}
	if canRemove { // HasFiles has ignored markers
		u.remove(folders, slices.DeleteFunc(committed, func(f *uploadFile) bool { return IsMarker(f.name) }))
	}
	return context.Cause(u.ctx)
}

// forEach calls request for many files at a time, until ctx ends. An error ends the context of u.
func (u *Upload) forEach(ctx context.Context, files []*uploadFile, request func(*uploadFile) error) {
	var g task.Group
	g.SetLimit(filesInFlight)
	for i := 0; i < len(files) && ctx.Err() == nil; i++ {
		g.Go(func() error { return u.run(func() error { return request(files[i]) }) })
	}
	_ = g.Wait() // the context has the first error
}

// run calls f, and ends the context of u if it fails.
func (u *Upload) run(f func() error) error {
	err := task.Run(f)
	if err != nil {
		u.cancel(err)
	}
	return err
}

// remove removes files until one request fails: the bucket need not allow it.
func (u *Upload) remove(store FolderStore, files []*uploadFile) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(u.ctx))
	defer cancel()
	folder, err := store.Folder(ctx, u.address)
	if err != nil {
		return
	}
	defer folder.Close()
	u.forEach(ctx, files, func(f *uploadFile) error {
		ctx, stop := context.WithTimeout(ctx, lingerTime)
		defer stop()
		if folder.Remove(ctx, strings.TrimPrefix(f.name, "/")) != nil {
			cancel()
		}
		return nil
	})
}

// Close removes all that is not committed. No file may be in use.
func (u *Upload) Close() {
	u.cancel(nil)
	_ = u.parts.Wait() // Write or Commit has returned the error
	var unfinished []*uploadFile
	for _, f := range u.files {
		if f.next != nil {
			_ = f.next.Close() // nothing in it is needed
		}
		if f.isBegun && !f.isCommitted {
			unfinished = append(unfinished, f)
		}
	}
	u.forEach(context.Background(), unfinished, func(f *uploadFile) error {
		f.multipart.Abort(u.ctx)
		return nil
	})
	if u.small != nil {
		_ = u.small.Close() // nothing in it is needed
	}
	u.files = nil
}

// lingering returns a context that ends lingerTime after ctx, or with stop.
func lingering(ctx context.Context) (_ context.Context, stop func()) {
	late, cancel := context.WithCancel(context.WithoutCancel(ctx))
	forget := context.AfterFunc(ctx, func() {
		task.Sleep(late, lingerTime)
		cancel()
	})
	return late, func() {
		forget()
		cancel()
	}
}

// awaitRoom waits until one more part may be in flight.
func (u *Upload) awaitRoom() error {
	if len(u.room) == cap(u.room) {
		schedule.JobOf(u.ctx).Pause()
	}
	select {
	case u.room <- struct{}{}:
		return nil
	case <-u.ctx.Done():
		return context.Cause(u.ctx)
	}
}
