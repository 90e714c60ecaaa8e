package statement

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
)

// Settings are what SET can change.
type Settings struct {
	Dialect   syntax.Dialect
	Typing    format.Typing
	Variables []syntax.Arg // never changed in place

	Constraints bool // new tables enforce their keys and NOT NULL
	// Strict makes declared types and all constraints of new tables hold, failed casts errors, and
	// TEMPORARY mean what it says. It changes the defaults of Constraints and Typing.
	Strict     bool
	Lenient    bool   // the client has turned Strict off, so the dialect does not imply it
	SearchPath string // the value of SET search_path; "" is the initial one
	TimeZone   string // likewise
	History    string // likewise

	Identity    Identity          // only of Session.Defaults; see Session.Identity
	LockTimeout time.Duration     // likewise; see Session.LockTimeout
	Caps        map[string]string // likewise; see Session.CapSettings
}

// Zone returns the time zone, as package times names it.
func (s Settings) Zone() string { return s.Dialect.Rules().Zone(s.TimeZone) }

// ZoneOfTexts returns how texts become times.
func (s Settings) ZoneOfTexts() conform.Zone {
	if rules := s.Dialect.Rules(); rules.SessionZones {
		return conform.Zone{Name: s.Zone(), Style: rules.TimeStyle}
	}
	return conform.Zone{}
}

// DialectOfTexts returns the name of the dialect if its casts read texts for columns of other types,
// and else "".
func (s Settings) DialectOfTexts() string {
	if s.Dialect.Rules().StrictCasts {
		return s.Dialect.String()
	}
	return ""
}

// Session is the state in which statements run. An engine has one for its own process, a server
// one for each connection, and a remote client one for its settings.
//
// Any number of goroutines may use a Session, but none may change its fields then. A protocol that
// sends rights or settings with each request changes a copy. Copies share what SET has changed.
type Session struct {
	Defaults Settings            // apply until SET overrides them
	Client   *Client             // nil if the statements come from this process
	Memory   *exec.Memory        // budget of all its statements together
	Prepared *PreparedStatements // nil if the client cannot prepare statements
	Tx       *Transaction        // nil if the session is shared, and so cannot BEGIN
	Private  bool                // the session comes from Fork, and has TEMPORARY objects also unless it is strict

	Principal Principal // see also CurrentRole

	core  *Core
	set   *overrides
	given plan.Table // see givenTable; may be nil

	standard  bool           // see Standard
	owner     catalog.RoleID // see asOwner; 0 in other sessions
	unchecked bool           // the session keeps a foreign key, which needs no privileges on tables
	inCall    bool           // the statement is a call
	isProgram bool           // see programSession
}

// overrides are what SET, the login and other statements have changed.
type overrides struct {
	values    atomic.Pointer[assignments]
	variables atomic.Pointer[[]syntax.Arg]
	generator atomic.Pointer[function.Generator]
	login     map[string]string // see Login; nil for other sessions
	ofRole    map[string]string // see LogInAs

	temp         atomic.Pointer[string] // the schema of the temporary objects; nil until there is one
	named        namedStatements
	sequences    sync.Map               // the int64 of CURRVAL, by the stored name of a sequence or the id of a table
	lastSequence atomic.Pointer[string] // the key there for LASTVAL; may be nil
	emptied      sync.Map               // the ids of the tables with ON COMMIT DELETE ROWS
	rejectScans  atomic.Int64           // the last scan_id of store_rejects
}

// NewSession returns a session with default settings. If c is nil, it cannot run statements.
func NewSession(c *Core) *Session {
	return &Session{Principal: ReadToken, core: c, set: new(overrides)}
}

// Fork returns a private session that begins with the settings of s, and shares nothing with it.
func (s *Session) Fork() *Session {
	own := *s
	own.set, own.Private = new(overrides), true
	own.set.values.Store(s.set.values.Load())
	return &own
}

// Session returns the session of the statements that come from this process. c may be nil.
func (c *Core) Session() *Session {
	if c == nil {
		return NewSession(nil)
	}
	return c.local
}

// Limits of the variables of a session.
const (
	maxVariables     = 1000
	maxVariableBytes = 1 << 20
)

// SetVariable gives a variable the only value of rows, and closes them.
func (s *Session) SetVariable(name string, rows *Result) (*Result, error) {
	defer rows.Close()
	v := syntax.Arg{Name: name, Kind: rows.Kinds.At(0)}
	for b := rows.Next(); b != nil; b = rows.Next() {
		v.Value = b.Col(0).Value(0)
		v.Value.Str = strings.Clone(v.Value.Str)
	}
	for rows.Err() == nil {
		old := s.set.variables.Load()
		all := slices.DeleteFunc(slices.Clone(s.Settings().Variables), func(a syntax.Arg) bool { return a.Name == name })
		if v.Value.Valid {
			all = append(all, v)
		}
		size := 0
		for _, a := range all {
			size += len(a.Name) + len(a.Value.Str)
		}
		if len(all) > maxVariables || size > maxVariableBytes {
			return nil, sqlstate.New(sqlstate.ProgramLimitExceeded, "a session can have 1,000 variables with 1 MiB in all: store more as a table")
		}
		if s.set.variables.CompareAndSwap(old, &all) {
			return &Result{Message: "variable " + name + " changed", Warnings: rows.Warnings}, nil
		}
	}
	return nil, rows.Err()
}

// checkWrite returns an error unless a statement of s may change something, although it is a query.
// It must be called while the statement is bound.
func (s *Session) checkWrite(ctx context.Context, what string) error {
	switch {
	case IsReadOnly(ctx):
		return fmt.Errorf("%s is not allowed here: statements can only read tables", what)
	case s.Principal.ReadOnly:
		return fmt.Errorf("%w: %s needs a token that may write", access.ErrDenied, what)
	case s.readsOnly():
		return sqlstate.Errorf(sqlstate.ReadOnlyTransaction, "%s is not allowed in a READ ONLY transaction", what)
	}
	return nil
}
