package webui

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"path"
	"strconv"
	"sync"
	"time"

	"github.com/eau2db/eau2/engine"
)

//go:embed static
var static embed.FS

// Options say what a Server serves. DB, Conn and Shell are required.
type Options struct {
	DB       engine.DB     // runs queries that must not wait for the user's transaction
	Conn     *engine.Conn  // the connection to DB that all tabs share
	Shell    Shell         // what the page shares with the prompt
	Port     int           // the loopback port; 0 takes a free one
	Title    string        // tells the user where the tables are stored
	Cluster  bool          // DB is a client of a node
	Warnings []string      // those of the files that were loaded at the start
	Dialect  string        // the initial dialect
	Timeout  time.Duration // the statement timeout; 0 is none
	TempDir  string        // holds uploaded files; "" is the system's default
	Queries  string        // the directory for the queries of the editor's tabs; "" saves none
	// NextLink gets a new link when the previous one has been used. It may be nil.
	NextLink func(link string)
}

// Shell is what the page shares with the prompt, so that both agree. Its methods are called
// concurrently.
type Shell interface {
	// Complete returns the word that before ends with, and what may replace it.
	Complete(before, after string) (word string, candidates []Candidate)
	// Keywords returns the words that the editor colours.
	Keywords() []string
	// History returns the previous scripts, the oldest first. Remember adds one.
	History() []string
	Remember(script string)
	// Arguments returns the values for the parameters of a statement.
	Arguments(statement string) []any
	// Volatile reports whether a query has another result each time.
	Volatile(query string) bool
	// QuoteName returns a name as a statement needs it.
	QuoteName(name string) string
	// Open returns a script that makes a new table of a file and shows it, and the name of this
	// table. If tables are read-only, the script only shows the file.
	Open(ctx context.Context, path string) (script, table string)
	// Advise returns how flags help against an error, or "".
	Advise(err error) string
	// Progress describes how far a statement has come.
	Progress(p engine.Progress) string
	// ChooseChart returns a function to call at each row, and one that then suggests a chart.
	ChooseChart(rows *engine.Rows) (row func(), chart func() Chart)
}

// Candidate is a way to complete a word.
type Candidate struct {
	Text  string `json:"text"`  // replaces the word
	After string `json:"after"` // follows it
}

// Chart says how a result is best drawn. Its numbers are indexes of columns.
type Chart struct {
	Kind string `json:"kind"` // bar, line or scatter
	X    int    `json:"x"`    // -1 for the number of the row
	By   int    `json:"by"`   // has the names of the series, or is -1
	Y    []int  `json:"y"`
}

// Server serves the page to browsers on this machine.
type Server struct {
	o         Options
	listener  net.Listener
	guard     *guard
	downloads downloads
	uploads   uploads
	slots     chan struct{} // one for each open request of the API

	mu      sync.Mutex
	dialect string // the dialect of the next statement
}

// maxRequests is the number of requests to the API that may be open at once.
const maxRequests = 32

// Listen opens the port. Serve must follow.
func Listen(o Options) (*Server, error) {
	l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(o.Port)))
	if err != nil {
		return nil, fmt.Errorf("cannot serve the page: %w", err)
	}
	return &Server{
		o: o, listener: l, guard: newGuard(l.Addr().String(), o.NextLink), dialect: o.Dialect,
		uploads: uploads{parent: o.TempDir, room: maxUploads}, slots: make(chan struct{}, maxRequests),
	}, nil
}

// Link returns the address of the page, with a code that lets one tab in.
func (s *Server) Link() string { return s.guard.link() }

// BrowserLink is like Link, but its code is another one and expires soon. It is for the arguments
// of a program, which other users of the machine can see.
func (s *Server) BrowserLink() string { return s.guard.browserLink() }

// Serve answers requests until ctx ends. It then cancels the statements that still run, waits for
// them, and removes the dropped files.
func (s *Server) Serve(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	server := &http.Server{
		Handler: s.handler(), ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 64 << 10,
		BaseContext: func(net.Listener) context.Context { return ctx },
		ErrorLog:    log.New(io.Discard, "", 0),
	}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	err := server.Serve(s.listener)
	if errors.Is(err, http.ErrServerClosed) {
		err = nil
	}
	cancel()
	server.Close()
	for range maxRequests {
		s.slots <- struct{}{}
	}
	return errors.Join(err, s.uploads.remove())
}

func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", serveFile)
	mux.HandleFunc("GET /{file}", serveFile)
	mux.HandleFunc("GET /download/{ticket}", s.downloads.receive)
	mux.Handle("POST /api/login", call(s.guard.login))
	saved := savedQueries(s.o.Queries)
	for name, h := range map[string]http.Handler{
		"session": call(s.session), "tables": call(s.tables), "columns": call(s.columns),
		"complete": call(s.complete), "history": call(s.history), "cluster": call(s.cluster), "kill": call(s.kill),
		"query": streamed(s, s.query), "profile": streamed(s, s.profile), "download": streamed(s, s.download),
		"arrange": streamed(s, s.arrange), "queries": call(saved.list), "save": call(saved.save),
		"upload": http.HandlerFunc(s.upload),
	} {
		mux.Handle("POST /api/"+name, s.guard.authorized(s.limited(h)))
	}
	return protect(mux)
}

// limited refuses a request while maxRequests others are open.
func (s *Server) limited(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case s.slots <- struct{}{}:
			defer func() { <-s.slots }()
			next.ServeHTTP(w, r)
		default:
			refuse(w, http.StatusTooManyRequests, fmt.Sprintf("%d requests are open already: cancel one, or close a tab", maxRequests))
		}
	})
}

// contentTypes has those of the page's files. The system's table may be wrong, and with nosniff
// browsers then refuse the scripts.
var contentTypes = map[string]string{".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml"}

func serveFile(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("file")
	if name == "" {
		name = "index.html"
	}
	text, err := static.ReadFile("static/" + name)
	if err != nil {
		refuse(w, http.StatusNotFound, "there is no such page")
		return
	}
	w.Header().Set("Content-Type", contentTypes[path.Ext(name)]+"; charset=utf-8")
	w.Write(text)
}
