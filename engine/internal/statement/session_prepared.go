package statement

import (
	"crypto/rand"
	"errors"
	"slices"
	"sync"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// Prepared is a prepared statement and the values of its parameters.
type Prepared struct {
	Text        string
	Names       []string // the names of the parameters, "" for ?
	Args        []syntax.Arg
	Transaction string // the id of the one in which it runs, or ""
}

// size returns about how many bytes p takes.
func (p Prepared) size() int {
	n := 256 + len(p.Text) + len(p.Transaction) + 64*len(p.Names)
	for _, a := range p.Args {
		n += 64 + len(a.Value.Str)
	}
	return n
}

// Limits of PreparedStatements, beyond which the oldest are evicted.
const (
	maxPrepared   = 10000
	preparedBytes = 16 << 20
)

// PreparedStatements stores prepared statements under handles that cannot be guessed, so several
// sessions may share it. The zero value is empty. Any number of goroutines may use it.
type PreparedStatements struct {
	mu    sync.Mutex
	all   map[string]Prepared
	order []string // handles, oldest first
	bytes int
}

// Add stores p and returns its handle.
func (s *PreparedStatements) Add(p Prepared) (handle string) {
	handle = rand.Text()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.all == nil {
		s.all = map[string]Prepared{}
	}
	s.order = append(s.order, handle)
	s.store(handle, p)
	return handle
}

// Get returns the statement with a handle.
func (s *PreparedStatements) Get(handle string) (Prepared, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, ok := s.all[handle]
	if !ok {
		return p, errors.New("this prepared statement does not exist, or no longer exists")
	}
	return p, nil
}

// Bind sets the values of the parameters of a statement, if it still exists.
func (s *PreparedStatements) Bind(handle string, args []syntax.Arg) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p, ok := s.all[handle]; ok {
		s.bytes -= p.size()
		p.Args = args
		s.store(handle, p)
	}
}

// Remove removes the statement with a handle, if there is one.
func (s *PreparedStatements) Remove(handle string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(handle)
}

func (s *PreparedStatements) store(handle string, p Prepared) {
	s.all[handle] = p
	s.bytes += p.size()
	for len(s.order) > 1 && (len(s.order) > maxPrepared || s.bytes > preparedBytes) {
		s.remove(s.order[0])
	}
}

func (s *PreparedStatements) remove(handle string) {
	if i := slices.Index(s.order, handle); i >= 0 {
		s.order = slices.Delete(s.order, i, i+1)
		s.bytes -= s.all[handle].size()
		delete(s.all, handle)
	}
}
