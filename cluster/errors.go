package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/errno"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Errors of Open.
var (
	ErrLocked  = storage.ErrLocked // another process or another Node has the directory
	ErrForeign = storage.ErrForeign
)

// Errors of tables and values.
var (
	ErrNoTable     = errors.New("no such table")
	ErrTableExists = errors.New("table exists already")
	ErrNoValue     = storage.ErrNoValue
	ErrValueExists = storage.ErrValueExists
	ErrNoNode      = errors.New("no such node")
	// ErrReplaced is an ErrNoTable: rows were appended to a table, and it is gone when they are
	// committed.
	ErrReplaced = fmt.Errorf("%w any more: it was dropped or replaced meanwhile", ErrNoTable)
	ErrMoved    = errors.New("the chunk is at other nodes now")

	ErrReadOnly = storage.ErrReadOnly
)

// Errors of changes.
var (
	// ErrConflict means that a transaction cannot take effect because of another change. It has
	// changed nothing, and may succeed if it runs again.
	ErrConflict = storage.ErrConflict
	// ErrConstraint means that a row violates NOT NULL or a key.
	ErrConstraint = errors.New("constraint violated")
	// ErrNoMajority means that too few voters can be reached for a change. It has changed nothing.
	ErrNoMajority = errors.New("the commit log has no majority")
	// ErrUnknownOutcome means that a commit may or may not have taken effect.
	ErrUnknownOutcome = storage.ErrUnknownOutcome
)

// Errors of damaged or newer data. They are those of package column.
var (
	ErrCorrupt = storage.ErrCorrupt
	ErrVersion = storage.ErrVersion // a newer eau2 wrote the directory or the file
)

// Errors of other nodes.
var (
	ErrUnavailable = errors.New("the node cannot be reached") // a broken connection counts, too
	ErrGarbled     = errors.New("garbled message")            // the bytes are not what a node sends
)

// ErrStandalone means that two nodes cannot join, because one has a commit log and cannot replicate
// it, since its program does not import package cluster/replicate.
var ErrStandalone = errors.New("has changes that only a single node can store: before it forms a cluster, end its " +
	"transactions, turn off retention, and run VACUUM")

// ErrClosed is returned for an object that was closed, committed, aborted or released, and for a
// change at a node that has left its cluster.
var ErrClosed = errors.New("closed")

// failDefinition is failTable for creating a view, or a type or other object that is stored as one.
func failDefinition(name string, cause error) error {
	if kind, rest := names.KindOf(name); kind != names.Table {
		return failTable("create "+kind.String()+" "+rest, "", cause)
	}
	return failTable("create view", name, cause)
}

// failTable is storage.Wrap for an operation on a whole table.
func failTable(op, table string, cause error) error {
	return storage.Wrap(Error{Op: op, Table: table, Chunk: -1}, cause)
}

// remoteError is the error of a handler on another node.
type remoteError struct {
	message string  // the whole message of the original
	causes  []error // the registered errors that errors.Is and errors.As found in the original
}

func (e *remoteError) Error() string   { return e.message }
func (e *remoteError) Unwrap() []error { return e.causes }

// registry holds the errors that errors.Is and errors.As recognise when they come from other nodes.
var registry = struct {
	sync.RWMutex
	values map[string]error
	types  map[string]errorType
}{
	values: map[string]error{
		"canceled": context.Canceled, "deadline": context.DeadlineExceeded, "not exist": fs.ErrNotExist, "permission": fs.ErrPermission,
		"no table": ErrNoTable, "replaced": ErrReplaced, "table exists": ErrTableExists,
		"no value": ErrNoValue, "value exists": ErrValueExists, "no node": ErrNoNode,
		"moved": ErrMoved, "read only": ErrReadOnly, "corrupt": ErrCorrupt, "version": ErrVersion,
		"garbled": ErrGarbled, "node closed": ErrClosed, "node unavailable": ErrUnavailable,
		"conflict": ErrConflict, "constraint": ErrConstraint, "unknown outcome": ErrUnknownOutcome, "no majority": ErrNoMajority,
		"log not started": errStarting,
	},
	types: map[string]errorType{},
}

func init() {
	maps.Copy(registry.values, diskErrors)
	RegisterErrorType("state",
		func(e sqlstate.Error) []byte { return []byte(sqlstate.Of(e)) },
		func(b []byte) (sqlstate.Error, error) { return remoteState(b), nil })
}

// remoteState is the SQLSTATE of an error on another node.
type remoteState string

func (s remoteState) Error() string { return "SQLSTATE " + string(s) }

// SQLState returns "" unless the other node has sent a valid code.
func (s remoteState) SQLState() string {
	if len(s) != 5 || strings.Trim(string(s), "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" {
		return ""
	}
	return string(s)
}

type errorType struct {
	encode func(error) (data []byte, ok bool)
	decode func([]byte) (error, error)
}

// RegisterError lets errors.Is find err in errors that come from other nodes. The name is sent in
// place of err: it must be the same on all nodes, and must never be used for another error. Call
// RegisterError when the program starts. The errors of this package are registered.
func RegisterError(name string, err error) {
	registry.Lock()
	defer registry.Unlock()
	if registry.values[name] != nil {
		panic("cluster: two errors are registered as " + name)
	}
	registry.values[name] = err
}

// RegisterErrorType lets errors.As find errors of type T in errors that come from other nodes.
// encode returns the bytes that are sent, and decode returns the error for them. Call
// RegisterErrorType when the program starts.
func RegisterErrorType[T error](name string, encode func(T) []byte, decode func([]byte) (T, error)) {
	registry.Lock()
	defer registry.Unlock()
	if registry.types[name].encode != nil {
		panic("cluster: two types of errors are registered as " + name)
	}
	registry.types[name] = errorType{
		encode: func(err error) ([]byte, bool) {
			var t T
			if !errors.As(err, &t) {
				return nil, false
			}
			return encode(t), true
		},
		decode: func(b []byte) (error, error) {
			t, err := decode(b)
			if err != nil {
				return nil, err
			}
			return t, nil
		},
	}
}

// encodedError is an error as JSON.
type encodedError struct {
	Message []byte            `json:"message"`
	Is      []string          `json:"is,omitempty"` // registered errors
	As      map[string][]byte `json:"as,omitempty"` // errors of registered types

	// Coded is always set. Without it, release 0.10 would guess the SQLSTATE from the message.
	Coded bool `json:"coded,omitempty"`
}

// Errors are sent in headers, whose length is limited.
const (
	maxMessage = 16 << 10
	maxTyped   = 64 << 10
)

// EncodeError returns an error as bytes, to send it to another node.
func EncodeError(err error) []byte {
	registry.RLock()
	defer registry.RUnlock()
	w := encodedError{Message: []byte(truncate(err.Error(), maxMessage)), As: map[string][]byte{}, Coded: true}
	for name, value := range registry.values {
		if errno.Is(err, value) {
			w.Is = append(w.Is, name)
		}
	}
	for name, t := range registry.types {
		if data, ok := t.encode(err); ok && len(data) <= maxTyped {
			w.As[name] = data
		}
	}
	b, err := json.Marshal(w)
	if err != nil { // cannot fail for these types
		return nil
	}
	return b
}

// DecodeError returns the error that EncodeError encoded. It has the same message, and errors.Is
// and errors.As find the causes that are registered on both nodes. For other bytes DecodeError
// returns ErrGarbled.
func DecodeError(b []byte) error {
	var w encodedError
	if err := json.Unmarshal(b, &w); err != nil {
		return fmt.Errorf("%w: an error that cannot be read: %w", ErrGarbled, err)
	}
	registry.RLock()
	defer registry.RUnlock()
	e := &remoteError{message: string(w.Message)}
	for name, data := range w.As {
		if t := registry.types[name]; t.decode != nil {
			if typed, err := t.decode(data); err == nil {
				e.causes = append(e.causes, typed)
			}
		}
	}
	for _, name := range w.Is {
		if value := registry.values[name]; value != nil {
			e.causes = append(e.causes, value)
		}
	}
	if !w.Coded && errors.Is(e, ErrConstraint) { // it must not pass for a duplicate key
		e.causes = append(e.causes, sqlstate.New(sqlstate.IntegrityConstraintViolation, e.message))
	}
	return e
}

// truncate returns s, or about the first n bytes of it.
func truncate(s string, n int) string {
	if len(s) <= n {
		return s
	}
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return strings.Clone(s[:n]) + "…"
}
