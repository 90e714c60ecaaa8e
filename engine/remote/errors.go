package remote

import (
	"encoding/json"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/optionerr"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/sor"
)

// Registered errors reach a client as if the engine were in its own process.
func init() {
	for name, err := range map[string]error{
		"engine closed": distribute.ErrClosed,
		"too many":      ErrTooMany,
		"starting":      ErrStarting,
		"ending":        ErrEnding,
		"client file":   statement.ErrClientFile,
		"tx done":       statement.ErrTxDone,
		"lock timeout":  activity.ErrLockTimeout,
		"killed":        statement.ErrKilled,
		"sor no rows":   sor.ErrNoRows,
		"sor not sor":   sor.ErrNotSoR,
		"sor not json":  sor.ErrNotJSON,
		"sor shrunk":    sor.ErrShrunk,
		"sor not kept":  sor.ErrNotKept,
	} {
		cluster.RegisterError(name, err)
	}
	cluster.RegisterErrorType("statement", encodeStatementError, decodeStatementError)
	cluster.RegisterErrorType("memory",
		func(e *exec.ErrMemory) []byte { b, _ := json.Marshal(e); return b },
		func(b []byte) (*exec.ErrMemory, error) { e := &exec.ErrMemory{}; return e, json.Unmarshal(b, e) })
	cluster.RegisterErrorType("option",
		func(e optionerr.Option) []byte { return []byte(e) },
		func(b []byte) (optionerr.Option, error) { return optionerr.Option(b), nil })
	cluster.RegisterErrorType("row",
		func(e *sor.RowError) []byte { b, _ := json.Marshal(e); return b },
		func(b []byte) (*sor.RowError, error) { e := &sor.RowError{}; return e, json.Unmarshal(b, e) })
}

// statementError is an Error as it is sent to a client. Its strings may be invalid UTF-8.
type statementError struct {
	Statement, Msg, Hint []byte
	Pos, Line, Col       int
}

// statementBytes is the length of the longest statement that is sent with its error. The client
// knows the text anyway.
const statementBytes = 16 << 10

func encodeStatementError(e *syntax.Error) []byte {
	w := statementError{Statement: []byte(e.Statement), Msg: []byte(e.Msg), Hint: []byte(e.Hint), Pos: e.Pos, Line: e.Line, Col: e.Col}
	if len(e.Statement) > statementBytes {
		w.Statement = nil
	}
	b, _ := json.Marshal(w) // cannot fail for these types
	return b
}

func decodeStatementError(b []byte) (*syntax.Error, error) {
	var w statementError
	if err := json.Unmarshal(b, &w); err != nil {
		return nil, err
	}
	e := &syntax.Error{Statement: string(w.Statement), Msg: string(w.Msg), Hint: string(w.Hint), Pos: w.Pos,
		Line: w.Line, Col: w.Col}
	if e.Statement == "" {
		// Without the text there is no excerpt. The Client adds both.
		e.Pos, e.Line, e.Col = w.Pos, 0, 0
	}
	if e.Pos < 0 || e.Pos > len(e.Statement) && e.Statement != "" {
		e.Pos, e.Line, e.Col = -1, 0, 0
	}
	return e, nil
}
