package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/system/errno"
)

// errClosedOutput says that the reader of the results has closed the pipe, as head does. This is
// not a failure.
var errClosedOutput = errors.New("the output was closed")

// writeGrace is how long the shell waits for a write to end after an interrupt.
const writeGrace = 50 * time.Millisecond

// output is a destination for results.
type output struct {
	w        io.Writer
	terminal bool   // limits rows and width
	people   bool   // read by people, not by programs
	mode     string // mode of results, unless another one was chosen
	file     bool   // w is not standard output, so a closed pipe ends only the current result
	of       any    // the stream that terminalSize asks
	turn     chan struct{}
	name     string // the argument of .output
	close    func() error
	abort    func() // closes the output after a failure, so that a file stays as it was; may be nil
}

// standardOutput is the output of the environment.
func standardOutput(env environment) *output {
	terminal, mode := isTerminal(env.stdout), "tsv"
	if terminal && hasUTF8(env.getenv) {
		mode = "box"
	} else if terminal {
		mode = "table"
	}
	return &output{
		w: env.stdout, terminal: terminal, people: terminal, mode: mode, of: env.stdout,
		turn: newTurn(), close: func() error { return nil },
	}
}

// openOutput opens a file with open, which is destination.Create or destination.Open, or starts a
// command if target begins with |. hasMode says that the user has chosen a mode.
func openOutput(ctx context.Context, env environment, target string, hasMode bool,
	open func(context.Context, string) (*destination.File, error)) (*output, error) {
	if command, ok := strings.CutPrefix(target, "|"); ok {
		return openCommand(env, strings.TrimSpace(command))
	}
	if target == destination.Standard {
		return standardOutput(env), nil
	}
	mode, err := modeOfFile(target, hasMode)
	if err != nil {
		return nil, fmt.Errorf("cannot write results to %s: %w", target, err)
	}
	f, err := open(ctx, target)
	if err != nil {
		return nil, fmt.Errorf("cannot write results: %w", err)
	}
	return &output{w: f, mode: mode, file: true, turn: newTurn(), close: f.Commit, abort: f.Abort}, nil
}

// nextOutput returns the output for one result, which .once may have chosen. The caller must pass
// its error to finish, and return the result of that.
func (sh *shell) nextOutput(ctx context.Context) (out *output, finish func(error) error, err error) {
	target := sh.once
	if target == "" {
		return sh.output, func(err error) error { return err }, nil
	}
	sh.once = ""
	out, err = openOutput(ctx, sh.env, target, sh.settings.mode != nil, destination.Create)
	return out, func(err error) error {
		if err != nil && out.abort != nil {
			out.abort()
			return err
		}
		return cmp.Or(err, out.close())
	}, err
}

// modeOfFile returns the mode of results in a file, unless another one was chosen. It is an error
// if the name promises a format that no mode writes.
func modeOfFile(name string, hasMode bool) (string, error) {
	f, ending := fileformat.OfEnding(name), strings.ToLower(filepath.Ext(name))
	switch {
	case f == nil, hasMode && f.Is(fileformat.Unsupported): // Excel opens HTML that is called .xls
		return "tsv", nil
	case f == fileformat.Bzip2, f.Is(fileformat.Archive, fileformat.Unsupported):
		return "", fmt.Errorf("eau2 writes no %s files: choose an extension such as .csv", ending)
	}
	if _, err := parseMode(f.Name); err == nil {
		return f.Name, nil
	}
	options := ""
	if !fileformat.IsData(name) {
		options = " (FORMAT csv)"
	}
	return "", fmt.Errorf("COPY … TO %s%s writes %s files", quoteString(name), options, ending)
}

// openCommand starts a command that reads results. Its environment is that of this process, with
// other variables.
func openCommand(env environment, command string, variables ...string) (*output, error) {
	if command == "" {
		return nil, errors.New("the command to send the result to is missing")
	}
	c := systemCommand(command)
	c.Env = append(os.Environ(), variables...)
	c.Stdout, c.Stderr = env.stdout, env.stderr
	in, err := c.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("cannot start %q: %w", command, err)
	}
	if err := c.Start(); err != nil {
		return nil, fmt.Errorf("cannot start %q: %w", command, err)
	}
	end := func() error {
		in.Close()
		c.Wait() // the exit code does not matter: grep fails when it finds nothing
		return nil
	}
	return &output{w: in, people: true, mode: "table", file: true, turn: newTurn(), close: end}, nil
}

func newTurn() chan struct{} {
	turn := make(chan struct{}, 1)
	turn <- struct{}{}
	return turn
}

// write writes b. If ctx ends first, it returns, even while the reader does not read. The write
// then goes on by itself, so b must not change any more. If the reader has closed the pipe, write
// returns errClosedOutput.
func (o *output) write(ctx context.Context, b []byte) error {
	select {
	case <-o.turn:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	done := make(chan error, 1)
	go func() {
		_, err := o.w.Write(b)
		o.turn <- struct{}{}
		done <- err
	}()
	select {
	case err := <-done:
		switch {
		case err == nil:
			return nil
		case errno.Is(err, syscall.EPIPE), errors.Is(err, io.ErrClosedPipe):
			return errClosedOutput
		}
		return fmt.Errorf("cannot write the result: %w", err)
	case <-ctx.Done():
		select {
		case <-done: // waiting keeps output from following the next prompt
		case <-time.After(writeGrace):
		}
		return context.Cause(ctx)
	}
}

// page collects the text of a result and writes it in pieces.
type page struct {
	ctx    context.Context
	out    *output
	text   []byte
	size   int       // bytes to collect before a write
	before func()    // called before anything is written, if not nil
	pager  *pager    // replaces the terminal if the text is too large for it; nil if nothing does
	opened time.Time // the time the pager opened, or zero
}

// newPage returns an empty page. A terminal gets every row at once, and in small pieces, so that an
// interrupt also ends the output.
func newPage(ctx context.Context, out *output) *page {
	p := &page{ctx: ctx, out: out, size: 1 << 16}
	if out.terminal {
		p.size = 1 << 12
	}
	return p
}

// full writes the collected text in whole pieces. A terminal gets all of it, but only when the text
// is too large for the pager to matter.
func (p *page) full() error {
	switch {
	case p.pager != nil && p.pager.fits(p.text):
		return nil
	case p.pager != nil || p.out.terminal:
		return p.flush()
	}
	return p.write(len(p.text) / p.size * p.size)
}

// flush writes all collected text. If it does not fit the terminal, the pager starts.
func (p *page) flush() error {
	if p.pager != nil {
		if !p.pager.fits(p.text) {
			p.begin()
			out, err := p.pager.start()
			if err != nil {
				return err
			}
			p.out, p.size, p.opened = out, 1<<16, time.Now()
		}
		p.pager = nil
	}
	return p.write(len(p.text))
}

// leave waits until the user leaves the pager, if the page went to one instead of out. It returns
// err, unless that only says that the reader has left before the end.
func (p *page) leave(out *output, err error) error {
	if p.out != out {
		p.out.close()
	}
	if errors.Is(err, errClosedOutput) && p.out.file {
		return nil
	}
	return err
}

// begin calls before, the first time.
func (p *page) begin() {
	if p.before != nil {
		p.before()
		p.before = nil
	}
}

// write writes the first n bytes in pieces.
func (p *page) write(n int) error {
	if n == 0 {
		return nil
	}
	p.begin()
	for at := 0; at < n; at += p.size {
		if err := p.out.write(p.ctx, p.text[at:min(n, at+p.size)]); err != nil {
			p.text = nil // a write may still be using it
			return err
		}
	}
	p.text = p.text[:copy(p.text, p.text[n:])]
	return nil
}

// Write adds b to the text, and writes what full writes.
func (p *page) Write(b []byte) (int, error) {
	p.text = append(p.text, b...)
	if err := p.full(); err != nil {
		return 0, err
	}
	return len(b), nil
}

// render adds up to limit rows in the form of r, 0 for all, and returns their number.
func (p *page) render(r renderer, rows result, limit int64) (n int64, err error) {
	p.text = r.begin(p.text, rows.Columns())
	if n, err = p.renderRows(r, rows, limit); err == nil {
		p.text = r.end(p.text)
	}
	return n, err
}

func (p *page) renderRows(r renderer, rows result, limit int64) (n int64, err error) {
	for (limit <= 0 || n < limit) && rows.Next() {
		p.text = r.row(p.text, rows)
		n++
		if err := p.full(); err != nil {
			return n, err
		}
	}
	return n, rows.Err()
}

// renderEnds adds the rows of a table, or the first and last ones if there are more than its
// height. If the last ones do not come before the deadline, it adds only first ones.
func (p *page) renderEnds(g *grid, rows result, d deadline) (seen shown, err error) {
	p.text = g.begin(p.text, rows.Columns())
	var first [][]cell
	for len(first) < g.height && rows.Next() {
		first = append(first, g.cells(rows))
	}
	seen.total = int64(len(first))
	head, tail := g.height/2, (g.height-1)/2
	if rows.More() {
		last := slices.Clone(first[head:])
		left, more := d.skim(rows, func() {
			if rows.Buffered() < tail {
				last = append(last[1:], g.cells(rows))
			}
		})
		seen.total, seen.more = seen.total+left, more
		if more {
			head, tail = g.height-1, 0
		}
		dots := slices.Repeat([]cell{{text: "…"}}, len(g.columns))
		first, seen.rows = slices.Concat(first[:head], [][]cell{dots}, last[len(last)-tail:]), -1
	}
	if !seen.more && rows.Err() != nil {
		return shown{}, rows.Err()
	}
	for _, cells := range first {
		p.text = g.add(p.text, cells)
	}
	seen.rows += int64(len(first))
	p.text = g.end(p.text)
	return seen, nil
}
