package filepool

import (
	"cmp"
	"container/list"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"

	"github.com/eau2db/eau2/internal/system/machine"
	"github.com/eau2db/eau2/internal/system/osfile"
)

const isWindows = runtime.GOOS == "windows"

// pool limits the descriptors of Files.
type pool struct {
	mu    sync.Mutex
	freed sync.Cond // a File has become idle, or has lost its descriptor
	limit int
	open  int // descriptors, with those that are being opened

	closesIdle bool // a File has a descriptor only while it is read

	// The Files that have a descriptor and are not being read, the least recently used first.
	idleOfLarge, idleOfSmall list.List
}

var process = newPool()

func newPool() *pool {
	p := &pool{closesIdle: isWindows}
	p.freed.L = &p.mu
	return p
}

// reserve counts one more descriptor. It closes idle ones to make room, and waits if all are being
// read. The caller must hold p.mu, which reserve releases meanwhile.
func (p *pool) reserve() {
	for p.open >= p.limit {
		oldest := cmp.Or(p.idleOfLarge.Front(), p.idleOfSmall.Front())
		if oldest == nil {
			p.freed.Wait()
			continue
		}
		f := oldest.Value.(*File)
		f.isChecked = true
		_ = p.close(f) // the file was only read
	}
	p.open++
}

// unreserve undoes reserve. The caller must hold p.mu.
func (p *pool) unreserve() {
	p.open--
	p.freed.Broadcast()
}

// close closes the descriptor of an idle File. The caller must hold p.mu, which close releases
// meanwhile.
func (p *pool) close(f *File) error {
	open := f.open
	p.leaveIdle(f)
	f.open = nil
	defer p.unreserve()
	return p.unlocked(open.Close)
}

// unlocked makes a system call without p.mu, so that a disk that hangs stops no other.
func (p *pool) unlocked(call func() error) error {
	p.mu.Unlock()
	defer p.mu.Lock()
	return call()
}

func (p *pool) idleList(f *File) *list.List {
	if f.set.isLarge {
		return &p.idleOfLarge
	}
	return &p.idleOfSmall
}

func (p *pool) enterIdle(f *File) {
	f.idle = p.idleList(f).PushBack(f)
	p.freed.Broadcast()
}

func (p *pool) leaveIdle(f *File) {
	if f.idle != nil {
		p.idleList(f).Remove(f.idle)
		f.idle = nil
	}
}

// Set is a group of files that are read together, such as those of a pattern.
type Set struct {
	pool    *pool
	isLarge bool
	dir     string // the working directory, which may change while the files are in use
}

// NewSet returns a Set for a number of files.
func NewSet(files int) *Set { return process.newSet(files, max(machine.OpenFiles()/4, 1)) }

func (p *pool) newSet(files, limit int) *Set {
	p.mu.Lock()
	p.limit = limit
	p.mu.Unlock()
	dir, _ := syscall.Getwd() // without one, relative paths stay as they are
	return &Set{pool: p, isLarge: files > limit, dir: dir}
}

// absolute returns the absolute path of a file.
func (s *Set) absolute(name string) string {
	if isWindows { // a path may also be relative to a drive
		path, _ := filepath.Abs(name)
		return cmp.Or(path, name)
	}
	if filepath.IsAbs(name) || s.dir == "" {
		return name
	}
	return s.dir + "/" + name // filepath.Join would resolve .. before the links
}

// Add takes over a regular file that was just opened by its path, unless it returns an error.
func (s *Set) Add(open *os.File) (*File, error) {
	first, err := osfile.StateOf(open)
	if err != nil {
		return nil, err
	}
	f := &File{set: s, name: open.Name(), path: s.absolute(open.Name()), first: first}
	f.end = hashOfEnd(open, first.Size)
	f.isChecked = s.isLarge || s.pool.closesIdle
	if s.pool.closesIdle {
		_ = open.Close() // the file was only read
		return f, nil
	}
	f.open = open
	s.pool.mu.Lock()
	defer s.pool.mu.Unlock()
	s.pool.reserve()
	s.pool.enterIdle(f)
	return f, nil
}
