package statement

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// attachment is an attached database. It stays open after DETACH while statements read it.
type attachment struct {
	foreign.Database
	name  string
	users atomic.Int32 // the statements, and the list of attachments
}

func (a *attachment) release() {
	if a.users.Add(-1) == 0 {
		a.Close()
	}
}

// attachments are the attached databases of an engine.
type attachments struct {
	memory column.Budget
	used   atomic.Bool // a database was attached once; until then, names are resolved without the lock

	mu  sync.RWMutex
	all []*attachment
}

// index needs the lock.
func (l *attachments) index(name string) int {
	for i, a := range l.all {
		if strings.EqualFold(a.name, name) {
			return i
		}
	}
	return -1
}

func (l *attachments) has(name string) bool {
	if !l.used.Load() {
		return false
	}
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.index(name) >= 0
}

func (l *attachments) names() (all []string) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	for _, a := range l.all {
		all = append(all, a.name)
	}
	slices.Sort(all)
	return all
}

// acquire returns an attachment, which the caller must release, or nil.
func (l *attachments) acquire(name string) *attachment {
	l.mu.RLock()
	defer l.mu.RUnlock()
	i := l.index(name)
	if i < 0 {
		return nil
	}
	l.all[i].users.Add(1)
	return l.all[i]
}

// add adds a. It returns what the caller must release: a itself if its name is taken, the
// attachment that it replaces, or nil.
func (l *attachments) add(a *attachment, replace bool) *attachment {
	l.mu.Lock()
	defer l.mu.Unlock()
	a.users.Store(1)
	l.used.Store(true)
	i := l.index(a.name)
	if i < 0 {
		l.all = append(l.all, a)
		return nil
	}
	if replace {
		a, l.all[i] = l.all[i], a
	}
	return a
}

// remove reports whether there was such an attachment.
func (l *attachments) remove(name string) bool {
	l.mu.Lock()
	i := l.index(name)
	if i >= 0 {
		defer l.all[i].release()
		l.all = slices.Delete(l.all, i, i+1)
	}
	l.mu.Unlock()
	return i >= 0
}

// evict frees some cached data, and reports whether there was any.
func (l *attachments) evict() (freed bool) {
	for _, name := range l.names() {
		if a := l.acquire(name); a != nil {
			cache, ok := a.Database.(foreign.Evicter)
			freed = freed || ok && cache.Evict()
			a.release()
		}
	}
	return freed
}

var errClientAttaches = fmt.Errorf("%w: only the operator of a server attaches databases, when it starts", access.ErrDenied)

// reservedDatabases are names by which SQL may mean the engine's own tables.
var reservedDatabases = []string{"", names.Main, names.Public, "eau2", "memory", "temp", names.Temp, "pg_catalog", "information_schema"}

func (s *statement) attach(st *syntax.Attach) (*Result, error) {
	name, list := strings.Clone(st.Name.Name), &s.core.attached
	switch {
	case s.session.Client != nil:
		return nil, errClientAttaches
	case strings.Contains(name, ".") || !names.IsValid(name) || names.IsTemp(name) || slices.Contains(reservedDatabases, strings.ToLower(name)):
		return nil, s.at(st.Name, errors.New("this name is reserved or has a dot: give the database another with AS"))
	case s.catalog().FindSchema(name) != "":
		return nil, s.at(st.Name, sqlstate.Errorf(sqlstate.DuplicateSchema, "%s is a schema: give the database another name with AS", name))
	}
	if st.Replace || !list.has(name) {
		db, err := foreign.Open(s.ctx, st.Type, foreign.Config{Name: name, Location: st.Location.Name, Options: st.Options, Memory: list.memory})
		if err != nil {
			return nil, s.at(st.Location, fmt.Errorf("cannot attach %s: %w", name, err))
		}
		a := &attachment{Database: db, name: name}
		unused := list.add(a, st.Replace)
		if unused != nil {
			unused.release()
		}
		if unused != a {
			return done("%s attached for reading", name), nil
		}
	}
	if st.IfNotExists {
		return done("%s is attached already", name), nil
	}
	return nil, s.at(st.Name, sqlstate.Errorf(sqlstate.DuplicateObject, "%s is attached already", name))
}

func (s *statement) detach(st *syntax.Detach) (*Result, error) {
	switch name := st.Name.Name; {
	case s.session.Client != nil:
		return nil, errClientAttaches
	case s.core.attached.remove(name):
		return done("%s detached", name), nil
	case st.IfExists:
		return done("%s is not attached", name), nil
	default:
		return nil, syntax.NewCodedError(sqlstate.UndefinedObject, s.text, st.Name.Pos, name+" is not attached",
			"SHOW DATABASES lists what is", nil)
	}
}

func (s *statement) showDatabases() *Result {
	rows := [][]any{{names.Main}}
	for _, name := range s.core.attached.names() {
		rows = append(rows, []any{name})
	}
	return table([]column.Field{{Name: "database", Type: column.String}}, rows...)
}
