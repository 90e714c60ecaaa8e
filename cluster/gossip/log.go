package gossip

import (
	"bytes"
	"log"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
)

// warnings rate-limits the log lines about messages from others, because anybody can send garbage.
// After the first lines there is only one from time to time, with the number of warnings so far.
type warnings struct {
	log   *slog.Logger
	lines *rate.Limiter
	all   atomic.Int64

	mu       sync.Mutex // held while a line of memberlist is logged
	isClosed bool
}

// The first warningLines warnings are logged at once. Then there is one line every warningEvery.
const (
	warningLines = 20
	warningEvery = 10 * time.Second
)

func newWarnings(to *slog.Logger) *warnings {
	return &warnings{log: to, lines: rate.NewLimiter(rate.Every(warningEvery), warningLines)}
}

func (w *warnings) warn(message string, args ...any) {
	all := w.all.Add(1)
	if w.lines.Allow() {
		w.log.Warn(message, append(args, "warnings", all)...)
	}
}

// close drops further lines of memberlist, whose probes may outlive Gossip.Close.
func (w *warnings) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.isClosed = true
}

// logWriter turns the lines of memberlist into records. They begin with a level in brackets.
type logWriter struct{ to *warnings }

func newLogger(to *warnings) *log.Logger { return log.New(logWriter{to}, "", 0) }

// Write logs one line. Most errors of memberlist only mean that a node is gone, so they are
// warnings.
func (w logWriter) Write(line []byte) (int, error) {
	n := len(line)
	w.to.mu.Lock()
	defer w.to.mu.Unlock()
	if w.to.isClosed {
		return n, nil
	}
	level := slog.LevelDebug
	if tag, rest, ok := bytes.Cut(line, []byte("] ")); ok {
		line = rest
		switch string(tag) {
		case "[ERR", "[ERROR", "[WARN":
			level = slog.LevelWarn
		}
	}
	if bytes.Contains(line, []byte(refusalMark)) {
		level = slog.LevelDebug // the node that asked reports it
	}
	text := string(bytes.TrimSpace(line))
	if level == slog.LevelWarn {
		w.to.warn(text)
	} else {
		w.to.log.Debug(text)
	}
	return n, nil
}
