package webui

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"
	"sync"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// maxRequestSize bounds the JSON of a request, and so the length of a script.
const maxRequestSize = 4 << 20

// statusError is an error with its own HTTP status.
type statusError struct {
	status  int
	message string
}

func (e statusError) Error() string { return e.message }

// problem is an error as the page shows it.
type problem struct {
	Message string `json:"message"`
	Hint    string `json:"hint,omitempty"`
	At      *int   `json:"at,omitempty"` // the offset in the script, in UTF-16 code units
}

func refuse(w http.ResponseWriter, status int, message string) {
	reply(w, status, problem{Message: objstore.Redact(message)})
}

func reply(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(v) // fails only if the browser has disconnected
}

// decode reads the JSON of a request, or refuses it. A form cannot send this content type.
func decode(w http.ResponseWriter, r *http.Request, in any) bool {
	if kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); kind != "application/json" {
		refuse(w, http.StatusUnsupportedMediaType, "the request must be application/json")
		return false
	}
	// Only after the end of the body does net/http notice that the page has closed the request.
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxRequestSize))
	if errors.As(err, new(*http.MaxBytesError)) {
		refuse(w, http.StatusRequestEntityTooLarge, fmt.Sprintf("the text is longer than %d MiB: run it with eau2sh -f FILE", maxRequestSize>>20))
		return false
	}
	if err = errors.Join(err, json.Unmarshal(body, in)); err != nil {
		refuse(w, http.StatusBadRequest, "the request is malformed: "+err.Error())
	}
	return err == nil
}

// call returns the handler of a function from JSON to JSON.
func call[In any](f func(context.Context, In) (any, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var in In
		if !decode(w, r, &in) {
			return
		}
		out, err := f(r.Context(), in)
		if err != nil {
			e := statusError{http.StatusUnprocessableEntity, err.Error()}
			errors.As(err, &e)
			refuse(w, e.status, e.message)
			return
		}
		reply(w, http.StatusOK, out)
	})
}

// events sends events to the page, from any goroutine. Each is an object with one member.
type events struct {
	mu sync.Mutex
	w  http.ResponseWriter // nil after the last event
}

// send sends an event at once. If that fails, net/http ends the context of the request.
func (e *events) send(name string, v any) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.w != nil {
		json.NewEncoder(e.w).Encode(map[string]any{name: v})
		http.NewResponseController(e.w).Flush()
	}
}

func (e *events) close() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.w = nil
}

// streamed returns the handler of a function that sends events. The progress of its statements is
// sent, too. The last event is always end or error, so the page notices a stream that breaks off.
func streamed[In any](s *Server, f func(context.Context, In, *events) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var in In
		if !decode(w, r, &in) {
			return
		}
		w.Header().Set("Content-Type", "application/x-ndjson")
		out := &events{w: w}
		defer out.close()
		ctx := engine.WithProgress(r.Context(), func(p engine.Progress) {
			out.send("progress", map[string]any{"text": s.o.Shell.Progress(p), "done": fraction(p)})
		})
		if err := f(ctx, in, out); err != nil {
			out.send("error", s.describe(err))
		} else {
			out.send("end", true)
		}
	})
}

// fraction returns how much of its input a statement has read, or -1 if that says nothing.
func fraction(p engine.Progress) float64 {
	switch {
	case p.Total > 0:
		return min(1, float64(p.Bytes)/float64(p.Total))
	case p.Rows < p.TotalRows:
		return float64(p.Rows) / float64(p.TotalRows)
	}
	return -1
}

// describe returns an error as the page shows it.
func (s *Server) describe(err error) problem {
	p := problem{Message: err.Error()}
	if e := (*engine.Error)(nil); errors.As(err, &e) {
		p.Message, p.Hint = e.Msg, e.Hint
	}
	if e := (scriptError{}); errors.As(err, &e) {
		p.At = &e.at
	}
	p.Message = objstore.Redact(p.Message)
	p.Hint = objstore.Redact(strings.TrimSpace(p.Hint + "\n" + s.o.Shell.Advise(err)))
	return p
}

// run runs a statement within the time limit, and lets read have its rows. The values of its
// parameters are those of the shell.
func (s *Server) run(ctx context.Context, text string, read func(*engine.Rows) error) error {
	if s.o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, s.o.Timeout, fmt.Errorf("timed out after %v", s.o.Timeout))
		defer cancel()
	}
	rows, err := s.o.Conn.Query(ctx, text, s.o.Shell.Arguments(text)...)
	if err == nil {
		defer rows.Close()
		if err = read(rows); err == nil {
			err = rows.Close()
		}
	}
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// warnings returns those of a statement without the secrets in URLs. It closes the rows.
func warnings(rows *engine.Rows) []string {
	rows.Close()
	list := []string{}
	for _, w := range rows.Warnings() {
		list = append(list, objstore.Redact(w))
	}
	return list
}
