package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/sor"
)

// load sends a file to the node, which makes a table from it.
func (c *Client) load(ctx context.Context, st *syntax.Load, q query) (r *statement.Result, err error) {
	at := func(err error) error { return syntax.NewError(string(q.Text), st.Path.Pos, err.Error(), "", err) }
	finding, forget := context.WithCancel(ctx)
	defer forget()
	path, warnings, err := findPlainFiles(finding, st.Path.Name, st.Options.SQL.Table)
	if err != nil {
		return nil, at(err)
	}
	defer func() {
		if err == nil {
			r.Warnings = append(warnings, r.Warnings...)
		}
	}()
	if paths := sor.Files(path); len(paths) > 1 {
		return c.loadSeveral(ctx, st.Path.Name, paths, q)
	}
	f, err := sor.OpenRaw(path)
	if err != nil {
		return nil, at(err)
	}
	defer f.Close()
	q.File, q.Size = []byte(f.Name), f.Size
	if f.Size > 0 && st.Options.Sample == 0 { // a pipe has no size
		q.Sending = firstUpload
	}
	r, err = c.send(ctx, q, f, at)
	if errors.Is(err, sor.ErrNotKept) {
		q.Sending = secondUpload
		r, err = c.send(ctx, q, f, at)
	}
	return r, err
}

// loadSeveral is load for the files of a pattern or a directory. They go ahead, as those of a
// query.
func (c *Client) loadSeveral(
	ctx context.Context, written string, paths []string, q query,
) (_ *statement.Result, err error) {
	sending, stop := context.WithCancel(ctx)
	defer stop()
	if q.Files, err = c.sendFiles(sending, sentFiles(written, paths)); err != nil {
		return nil, c.refine(ctx, err, string(q.Text))
	}
	return c.stream(ctx, q)
}

// findPlainFiles returns the path under which package sor finds some files until ctx ends.
func findPlainFiles(ctx context.Context, name string, o readoptions.Table) (path string, warnings []string, _ error) {
	address := objstore.Parse(name)
	table, warnings, err := lakehouse.Find(ctx, address, o)
	if table != nil {
		err = fmt.Errorf("it is %s, and only one file can be sent: let the node read it WITH (from_node=true), "+
			"or COPY its rows to a Parquet file without a connection, and load that", table.Format.What)
	}
	return address.Path(), warnings, err
}

// send runs a LOAD with its file. at gives an error of the file its position in the statement.
func (c *Client) send(ctx context.Context, q query, f *sor.Raw, at func(error) error) (*statement.Result, error) {
	put, err := c.conn.Put(ctx, nameLoad+q.suffix, cluster.Encode(q), passProgress(ctx))
	if err != nil {
		return nil, c.refine(ctx, err, string(q.Text))
	}
	defer put.Abort()
	err = sendFile(ctx, put, f)
	if ctx.Err() != nil {
		return nil, statement.Refine(ctx, ctx.Err())
	}
	if err != nil {
		return nil, at(err)
	}
	return c.finishUpload(ctx, put, string(q.Text))
}

// sendFile is copyFile, but does not wait for the file once the put has ended.
func sendFile(ctx context.Context, put *wire.Put, f *sor.Raw) error {
	reading, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		select {
		case <-put.Done(): // the node may end the put while the client waits for more of a pipe
			stop()
		case <-reading.Done():
		}
	}()
	if err := copyFile(reading, put, f); err != nil && reading.Err() == nil {
		return err
	}
	return nil
}

// passProgress returns a function that reports the progress in the notes of a node.
func passProgress(ctx context.Context) func([]byte) {
	progress := exec.ProgressOf(ctx)
	return func(b []byte) {
		var n note
		if cluster.Decode(b, &n) == nil && n.Progress != nil {
			progress(*n.Progress)
		}
	}
}

// finishUpload ends the upload of a statement, and returns its outcome.
func (c *Client) finishUpload(ctx context.Context, put *wire.Put, text string) (*statement.Result, error) {
	b, err := put.Finish()
	if err != nil {
		return nil, sent(err, c.refine(ctx, err, text))
	}
	var o outcome
	if err := cluster.Decode(b, &o); err != nil {
		return nil, err
	}
	r := &statement.Result{}
	o.apply(r)
	return r, nil
}

// sendBytes is the number of bytes of a file that are sent at a time.
const sendBytes = 1 << 20

// copyFile sends a file until the node stops reading. It returns only errors of the file; Finish
// returns those of the node.
func copyFile(ctx context.Context, put *wire.Put, f *sor.Raw) error {
	r := f.Reader(ctx)
	type lent struct {
		block    []byte
		returned <-chan struct{}
	}
	var ring [4]lent
	for i := 0; ; i++ {
		l := &ring[i%len(ring)]
		select {
		case <-l.returned:
		default:
			l.block = make([]byte, min(cmp.Or(f.Size, sendBytes), sendBytes))
		}
		n, err := io.ReadAtLeast(r, l.block, 1)
		if n > 0 {
			var failed error
			if l.returned, failed = put.Lend(l.block[:n]); failed != nil {
				return nil
			}
		}
		switch {
		case errors.Is(err, io.EOF):
			return ctx.Err()
		case err != nil:
			return err
		}
	}
}

// copyTo writes the rows of a COPY to a file of the client.
func (c *Client) copyTo(ctx context.Context, st *syntax.Copy, q query) (*statement.Result, error) {
	st, q.isCopy = q.session.CopyOf(st), true
	if q.encoded = statement.NewEncodedFile(ctx, st); q.encoded != nil {
		q.Copy = &st.Options.Typing
		defer q.encoded.Reset()
	}
	rows, err := c.stream(ctx, q)
	if err := q.encoded.Err(); err != nil {
		return nil, syntax.NewError(string(q.Text), st.Path.Pos, err.Error(), "", err)
	}
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	threads, _ := syntax.ParseCap(syntax.Threads, q.Caps[syntax.Threads], 0) // SET has checked it
	r, err := rows.Export(ctx, st, q.encoded, int(threads))
	if err != nil && rows.Err() == nil {
		err = syntax.NewError(string(q.Text), st.Path.Pos, err.Error(), "", err)
	}
	return r, err
}

// columnList returns columns as LOAD reads them. typed says that all have types.
func columnList(columns []engine.LoadColumn, kinds map[string]engine.Kind, typed bool) string {
	var list []string
	for _, c := range columns {
		column := sqltext.QuoteName(c.Name)
		if c.Typed || typed {
			column += " " + cmp.Or(kinds[c.Name].String(), c.Type.String())
		}
		list = append(list, column)
	}
	return strings.Join(list, ", ")
}

// loadText returns the statement that loads a file.
func loadText(name, path string, o engine.LoadOptions) (string, error) {
	if o.Home != "" {
		return "", errors.New("load over a connection: LoadOptions.Home works only with an Engine, not with a Client")
	}
	types := slices.DeleteFunc(slices.Clone(o.Types), func(c engine.LoadColumn) bool { _, ok := o.Kinds[c.Name]; return ok })
	for name := range o.Kinds {
		types = append(types, engine.LoadColumn{Name: name, Type: engine.String})
	}
	var with []string
	option := func(set bool, format string, args ...any) {
		if set {
			with = append(with, fmt.Sprintf(format, args...))
		}
	}
	option(o.Format != 0, "format=%v", o.Format)
	//lint:ignore SA1019 programs may still set it
	option(o.Delimiter != 0, "delimiter=%s", syntax.QuoteString(string(rune(o.Delimiter))))
	option(o.Header == engine.WithHeader, "header=true")
	option(o.Header == engine.NoHeader, "header=false")
	for _, o := range [][2]string{
		{"delimiter", o.CSV.Separator}, {"quote", o.CSV.Quote}, {"escape", o.CSV.Escape}, {"comment", o.CSV.Comment},
		{"null", o.CSV.Null}, {"decimal", o.CSV.Decimal}, {"encoding", o.CSV.Encoding}, {"dates", o.Dates}, {"types", columnList(types, o.Kinds, true)},
		{"sheet", o.Sheet}, {"range", o.Range},
	} {
		option(o[1] != "", "%s=%s", o[0], syntax.QuoteString(o[1]))
	}
	option(o.AllText, "all_varchar=true")
	option(o.CSV.Skip > 0, "skip=%d", o.CSV.Skip)
	option(o.CSV.Totals != "", "totals=%s", syntax.QuoteString(o.CSV.Totals))
	option(o.OnError == engine.FailLoad, "on_error=fail")
	option(o.OnMismatch == engine.MismatchSkip, "on_mismatch=skip")
	option(o.OnMismatch == engine.MismatchFail, "on_mismatch=fail")
	option(o.Sample > 0, "sample=%d", o.Sample)
	option(o.Sample < 0, "sample=all")
	option(o.From > 0, "from=%d", o.From)
	option(o.Len > 0, "len=%d", o.Len)
	option(o.FromAll, "from_all=true")
	text := "LOAD " + syntax.QuoteString(path) + " INTO " + sqltext.QuoteName(name)
	if o.Columns != nil {
		text += " (" + columnList(o.Columns, nil, false) + ")"
	}
	if with != nil {
		text += " WITH (" + strings.Join(with, ", ") + ")"
	}
	return text, nil
}
