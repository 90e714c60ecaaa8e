package server

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// The kinds of lines in the query log that are no kinds of statements.
const (
	KindLogin   = "login"
	KindRequest = "request" // a request that was not admitted, or could not be parsed or described
	KindUpload  = "upload"
	KindBackup  = "backup"
)

// logLine is a line of the query log; see docs/users.md.
type logLine struct {
	Time     string  `json:"time"`
	User     string  `json:"user"`
	Role     string  `json:"role,omitempty"`
	Address  string  `json:"address"`
	Kind     string  `json:"kind"`
	Text     string  `json:"text,omitempty"`
	Rows     int64   `json:"rows"`
	Duration float64 `json:"duration"` // seconds
	SQLState string  `json:"sqlstate"`
	Error    string  `json:"error,omitempty"`

	MemoryWait float64 `json:"memory_wait,omitempty"` // seconds of Duration
	ThreadWait float64 `json:"thread_wait,omitempty"`
	LockWait   float64 `json:"lock_wait,omitempty"`
}

// Lengths in bytes above which a line has only the beginning and the end.
const (
	maxLoggedText  = 16 << 10
	maxLoggedName  = 200
	maxLoggedPiece = 200 // a string or a comment, if the whole text is too long
)

// writeLine completes a line and writes it. It has no queue, so that a flood of statements cannot
// push one out, and a killed process has logged all that it has acknowledged.
func (s *Server) writeLine(line logLine, begun time.Time, err error) {
	line.Time = begun.UTC().Format("2006-01-02T15:04:05.000000Z")
	line.Duration = seconds(time.Since(begun))
	line.User, line.Role = shorten(line.User, maxLoggedName), shorten(line.Role, maxLoggedName)
	line.Text, line.SQLState = shorten(line.Text, maxLoggedText), sqlstate.SuccessfulCompletion
	if err != nil {
		line.SQLState, line.Error = SQLState(err), shorten(objstore.Redact(err.Error()), maxLoggedText)
	}
	encoder := json.NewEncoder(s.QueryLog)
	encoder.SetEscapeHTML(false)
	s.logging.Lock()
	defer s.logging.Unlock()
	_ = task.Run(func() error { return encoder.Encode(line) }) // the writer reports its own failures
}

func seconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1e6 }

func shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit/2]+" … "+text[len(text)-limit/2:], "")
}

// LogLogin logs the attempt of the client at addr to log in as a user, and counts it if it failed.
func (s *Server) LogLogin(addr, user string, err error) {
	if err != nil {
		s.Stats.FailedLogins.Add(1)
	}
	if s.QueryLog != nil {
		s.writeLine(logLine{User: user, Address: addr, Kind: KindLogin}, time.Now(), err)
	}
}

// LoggedUser returns the user of c as the log names it. Whatever name has come with a token proves
// nothing, so that has the name of its built-in role.
func (c *Conn) LoggedUser() string {
	user, _ := c.server.roles().ByID(c.Principal.Role)
	return cmp.Or(user.Name, c.userName)
}

// Log begins a line of the query log, which ended writes.
func (c *Conn) Log(kind, text string) (ended func(rows int64, err error)) {
	if c.server.QueryLog == nil {
		return func(int64, error) {}
	}
	return c.beginLine(kind, objstore.Redact(text), nil)
}

// loggedText returns the text of a parsed statement without its secrets. Redact hides all that may
// belong to a secret, so it gets each string and comment alone, or one could hide a DELETE.
func (c *Conn) loggedText(st syntax.Statement, text string) string {
	redacted, isLong := objstore.Redact(text), len(text) > maxLoggedText
	if hasCredentials(st) || redacted == text && !isLong {
		return redacted
	}
	return c.Settings().Dialect.MapPieces(text, func(piece string) string {
		piece = objstore.Redact(piece)
		if isLong {
			return shorten(piece, maxLoggedPiece)
		}
		return piece
	})
}

// hasCredentials reports whether st may have secrets that only the words around them give away.
func hasCredentials(st syntax.Statement) bool {
	switch st.(type) {
	case *syntax.DefineRole, *syntax.Attach, *syntax.NoOp:
		return true
	}
	return false
}

// beginLine is Log for a text without secrets. The line has the waits of job, which may be nil.
func (c *Conn) beginLine(kind, text string, job *schedule.Job) (ended func(rows int64, err error)) {
	begun := time.Now()
	line := logLine{User: c.LoggedUser(), Role: c.Identity().String(), Address: c.Client.Addr, Kind: kind, Text: text}
	return func(rows int64, err error) {
		_, waits := job.Waits()
		line.Rows, line.MemoryWait, line.ThreadWait = rows, seconds(waits.Memory), seconds(waits.Thread)
		line.LockWait = seconds(waits.Lock)
		c.server.writeLine(line, begun, err)
	}
}

// LogFailure logs a statement that does not come to Run, unless err is nil. It returns err.
func (c *Conn) LogFailure(text string, err error) error {
	if err != nil {
		c.Log(KindRequest, text)(0, err)
	}
	return err
}

// logResult calls ended when the outcome of a statement is known.
func logResult(ended func(int64, error), r *statement.Result, err error) {
	switch {
	case r == nil:
		ended(0, err)
	case r.Affected > 0: // the client may never read the rows of RETURNING
		ended(r.Affected, nil)
	default:
		r.AtEnd(ended)
	}
}

// Parse is that of the Session, and logs its error.
func (c *Conn) Parse(ctx context.Context, text string, args []syntax.Arg) (syntax.Statement, func(), error) {
	st, release, err := c.Session.Parse(ctx, text, args)
	return st, release, c.LogFailure(text, err)
}
