package asynclog

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

const maxRecords = 4096 // queued; further ones are only counted

// FlushTime is how long a flush waits. Only tests change it, before they start a log.
var FlushTime = time.Second

// Start returns a logger that never blocks. It passes its records on to log, in their order. If
// too many are queued, it drops further ones and later logs their number. flush waits a little
// until all records are written. If log never blocks either, Start returns log itself.
func Start(log *slog.Logger) (_ *slog.Logger, flush func()) {
	if h, ok := log.Handler().(handler); ok {
		return log, h.flush
	}
	if log.Handler() == slog.DiscardHandler {
		return log, func() {}
	}
	q := &queue{log: log}
	return slog.New(handler{log.Handler(), q}), q.flush
}

// handler is a slog.Handler that passes records on by way of a queue.
type handler struct {
	to slog.Handler
	*queue
}

// Enabled asks the handler that gets the records.
func (h handler) Enabled(ctx context.Context, l slog.Level) bool { return h.to.Enabled(ctx, l) }

// WithAttrs returns a handler with the same queue.
func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.to.WithAttrs(attrs), h.queue}
}

// WithGroup returns a handler with the same queue.
func (h handler) WithGroup(name string) slog.Handler { return handler{h.to.WithGroup(name), h.queue} }

// Handle queues a record.
func (h handler) Handle(_ context.Context, r slog.Record) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.waiting) >= maxRecords {
		h.lost++
		return nil
	}
	h.waiting = append(h.waiting, record{h.to, r.Clone()})
	if h.written == nil {
		h.written = make(chan struct{})
		go h.write()
	}
	return nil
}

// queue has the pending records, for all handlers of a logger.
type queue struct {
	log *slog.Logger

	mu      sync.Mutex
	waiting []record
	lost    int           // number of dropped records not yet reported
	written chan struct{} // closed when the queue is empty; nil if it is
}

type record struct {
	to slog.Handler
	slog.Record
}

// write drains the queue, including records that arrive meanwhile.
func (q *queue) write() {
	for {
		q.mu.Lock()
		records, lost := q.waiting, q.lost
		q.waiting, q.lost = nil, 0
		if len(records) == 0 {
			close(q.written)
			q.written = nil
			q.mu.Unlock()
			return
		}
		q.mu.Unlock()
		for _, r := range records {
			_ = r.to.Handle(context.Background(), r.Record) // the error cannot be reported anywhere
		}
		if lost > 0 {
			q.log.Warn("lines are missing here, because the log could not be written for a while", "lines", lost)
		}
	}
}

func (q *queue) flush() {
	q.mu.Lock()
	written := q.written
	q.mu.Unlock()
	if written == nil {
		return
	}
	t := time.NewTimer(FlushTime)
	defer t.Stop()
	select {
	case <-written:
	case <-t.C:
	}
}
