package webui

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"sync"
	"time"

	"github.com/eau2db/eau2/engine"
)

// A download takes two requests. The page cannot hold a large file, and a browser that saves one
// cannot send the token. So the page posts the query, and is sent a ticket once there is something
// to save. The browser fetches the ticket, and gets the file. Progress, warnings and errors go to
// the page.

// ticketTime is how long the browser may take to fetch a ticket.
const ticketTime = 30 * time.Second

// formats says how each format is written. A CSV file will probably be opened in a spreadsheet.
var formats = map[string]engine.WriteOptions{
	"csv":     {Format: "csv", EscapeFormulas: true},
	"json":    {Format: "json"},
	"parquet": {Format: "parquet", Typed: true},
	"xlsx":    {Format: "xlsx"},
}

// downloads has the transfers whose tickets have not been fetched.
type downloads struct{ waiting sync.Map }

// transfer is the file of a download. It is an io.Writer.
type transfer struct {
	ctx      context.Context
	name     string
	announce func()                   // sends the ticket
	arrived  chan http.ResponseWriter // receives the writer of the request with the ticket
	ended    chan struct{}
	failed   bool // is set before ended is closed
	w        http.ResponseWriter
	stop     func() bool
}

type downloadRequest struct{ SQL, Format, Name string }

// download runs a query again, and sends all of its rows to the browser.
func (s *Server) download(ctx context.Context, in downloadRequest, out *events) error {
	options, ok := formats[in.Format]
	if !ok {
		return fmt.Errorf("there is no format %q", in.Format)
	}
	if !engine.IsQuery(in.SQL) {
		return errors.New("only the result of a query can be downloaded, because it runs again")
	}
	ticket := rand.Text()
	t := &transfer{
		ctx: ctx, name: safeName(in.Name) + "." + in.Format, announce: func() { out.send("ticket", ticket) },
		arrived: make(chan http.ResponseWriter), ended: make(chan struct{}), failed: true,
	}
	s.downloads.waiting.Store(ticket, t)
	defer s.downloads.waiting.Delete(ticket)
	defer t.end()
	return s.run(ctx, in.SQL, func(rows *engine.Rows) error {
		n, err := rows.Write(t, options)
		if err == nil {
			_, err = t.Write(nil) // an empty file is a file, too
		}
		if err == nil {
			err = rows.Close()
		}
		if t.failed = err != nil; !t.failed {
			out.send("saved", map[string]any{"name": t.name, "rows": n, "warnings": warnings(rows)})
		}
		return err
	})
}

// Write waits for the browser the first time.
func (t *transfer) Write(b []byte) (int, error) {
	if t.w == nil {
		t.announce()
		select {
		case t.w = <-t.arrived:
		case <-t.ctx.Done():
			return 0, context.Cause(t.ctx)
		case <-time.After(ticketTime):
			return 0, errors.New("the browser has not begun the download")
		}
		// A paused download must not outlive its cancellation.
		control := http.NewResponseController(t.w)
		t.stop = context.AfterFunc(t.ctx, func() { control.SetWriteDeadline(time.Now()) })
		t.w.Header().Set("Content-Type", "application/octet-stream")
		t.w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": t.name}))
	}
	n, err := t.w.Write(b)
	if err != nil {
		err = errors.New("the browser has ended the download")
	}
	return n, err
}

func (t *transfer) end() {
	if t.stop != nil && !t.stop() {
		t.failed = true
	}
	close(t.ended)
}

// receive answers the request with a ticket, which works once.
func (d *downloads) receive(w http.ResponseWriter, r *http.Request) {
	found, ok := d.waiting.LoadAndDelete(r.PathValue("ticket"))
	if !ok {
		refuse(w, http.StatusNotFound, "this download has ended")
		return
	}
	t := found.(*transfer)
	select {
	case t.arrived <- w:
	case <-t.ended:
	}
	<-t.ended
	if t.failed {
		panic(http.ErrAbortHandler) // breaks the connection, so the browser keeps no part of the file
	}
}
