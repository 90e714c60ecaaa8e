package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/display"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// Reasons to end a statement, other than its own failure.
var (
	errInterrupted = errors.New("interrupted")
	errTimedOut    = errors.New("timed out")
	errTerminated  = errors.New("terminated")
)

// reportedError is an error that the user has already seen.
type reportedError struct{ error }

func (e reportedError) Unwrap() error { return e.error }

// shell runs statements and dot commands and shows their results.
type shell struct {
	env         environment
	session     session
	node        node // the session's address and credentials, which .connect reuses
	settings    settings
	interactive bool
	history     *history // nil without a prompt

	completionTime time.Duration

	output       *output // standard output, or what .output names
	once         string  // the argument of .once, which gets the next result, or ""
	whole        bool    // show all of the next result, whatever its size
	last         statement
	warnings     warningLog
	choseDialect bool            // by a flag, the environment or SET
	noted        []int           // the differences that the user has been told
	splitter     engine.Splitter // has the dialect of the next statement
	read         map[string]bool // files that statements at the prompt have read
	depth        int             // number of .read commands that run, each inside another
	quit         bool            // .quit was given
	quiet        bool            // do not show the messages of statements without rows

	mu         sync.Mutex              // guards what signals change
	cancel     context.CancelCauseFunc // ends what runs; nil if nothing does
	editor     lineEditor              // nil without a prompt
	terminated bool                    // the process was told to end
}

// newShell returns a shell on a session.
func newShell(env environment, s session, o settings) *shell {
	return &shell{env: env, session: s, settings: o, output: standardOutput(env), read: map[string]bool{},
		completionTime: completionTime}
}

// close ends the output.
func (sh *shell) close() error { return sh.output.close() }

// interruptible returns a context that interrupt ends. Call done when nothing uses it any more.
func (sh *shell) interruptible(parent context.Context) (ctx context.Context, done func()) {
	ctx, cancel := context.WithCancelCause(parent)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	before := sh.cancel
	sh.cancel = cancel
	return ctx, func() {
		sh.mu.Lock()
		sh.cancel = before
		sh.mu.Unlock()
		cancel(nil)
	}
}

// interrupt ends what runs, and reports whether anything did.
func (sh *shell) interrupt(cause error) bool {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if sh.cancel == nil {
		return false
	}
	sh.cancel(cause)
	return true
}

// runScript runs the statements in r as they arrive. It reports errors, with name if it is not "",
// and returns the first. Unless keepGoing is set, it stops at the first error. last says that the
// shell ends after the script, and that a look ahead in r does not wait.
func (sh *shell) runScript(ctx context.Context, r io.Reader, name string, last bool) error {
	s := sh.newScript()
	var first error
	in := bufio.NewReaderSize(r, 1<<16)
	for {
		line, err := in.ReadString('\n')
		if s.blank() && isData(line) { // stop at once: the data may be endless
			err := fmt.Errorf("this is data, not a statement: eau2sh %s opens it as a table", name)
			if name == "stdin" {
				err = errors.New(`this is data, not a statement: eau2sh -e "SELECT * FROM '-'" reads it as a table`)
			}
			sh.reportIn(name, statement{at: position{line: s.line + 1}}, err)
			return err
		}
		stmts := []statement(nil)
		if line != "" {
			stmts = s.feed(strings.TrimRight(line, "\r\n"))
		}
		if err != nil {
			stmts = append(stmts, s.finish()...)
		}
		if len(stmts) > 0 && s.blank() && last {
			rest, err := in.Peek(4 << 10)
			stmts[len(stmts)-1].final = err == io.EOF && strings.TrimSpace(string(rest)) == ""
		}
		if failed := sh.runAll(ctx, stmts, name); failed != nil {
			if first == nil {
				first = failed
			}
			if !sh.continuesAfter(failed) {
				return first
			}
		}
		if sh.quit || err == io.EOF {
			return first
		}
		if err != nil {
			err = fmt.Errorf("cannot read the script: %w", err)
			sh.report(err)
			return err
		}
	}
}

// isData reports whether the first line of a statement cannot be SQL, but looks like a line of SoR,
// JSON or CSV, or like a binary file.
func isData(line string) bool {
	line = strings.TrimSpace(strings.TrimPrefix(line, "\ufeff"))
	if line == "" || line[0] < ' ' || strings.HasPrefix(line, "PAR1") || strings.HasPrefix(line, "ARROW1") {
		return line != ""
	}
	if strings.IndexByte("<[{\"0123456789", line[0]) >= 0 {
		return true
	}
	end := strings.IndexFunc(line, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	if end <= 0 {
		return false
	}
	if line[end] == ';' {
		isGlued := end+1 < len(line) && line[end+1] > ' '
		return isGlued && !slices.Contains(oneWordStatements, strings.ToLower(line[:end]))
	}
	return line[end] == ',' || line[end] == '|'
}

var oneWordStatements = []string{"abort", "analyze", "begin", "checkpoint", "commit", "end", "rollback", "vacuum"}

// runAll runs statements, reports their errors and returns the first.
func (sh *shell) runAll(ctx context.Context, stmts []statement, name string) error {
	var first error
	for _, st := range stmts {
		if sh.quit {
			break
		}
		err := sh.run(ctx, st)
		if err == nil {
			continue
		}
		sh.reportIn(name, st, err)
		if first == nil {
			first = err
		}
		if !sh.continuesAfter(err) {
			break
		}
	}
	return first
}

// continuesAfter reports whether a script continues after an error.
func (sh *shell) continuesAfter(err error) bool {
	return sh.settings.keepGoing && !errors.Is(err, errInterrupted) &&
		!errors.Is(err, errTerminated) && !errors.Is(err, errClosedOutput)
}

// run runs one statement or dot command.
func (sh *shell) run(ctx context.Context, st statement) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if st.dot {
		return sh.runDot(ctx, st.text)
	}
	if sh.interactive {
		st.result = &retained{}
	}
	sh.last = st
	if st.final {
		ctx = engine.Once(ctx)
	}
	return sh.execute(ctx, st)
}

// execute runs a statement and shows its result.
func (sh *shell) execute(ctx context.Context, st statement) error {
	ctx, cancel := sh.withTimeout(ctx)
	defer cancel()
	running, stop := context.WithCancel(ctx)
	defer stop()
	start := time.Now()
	bar := sh.newProgressBar()
	defer bar.close()
	rows, err := sh.session.Query(sh.session.WithProgress(running, bar.update), st.text, sh.arguments(st.text)...)
	if err != nil {
		return causeOf(ctx, explainParam(err))
	}
	sh.noteFiles(st.text)
	shown, err := sh.forReader(st, rows)
	if err != nil {
		return causeOf(ctx, err)
	}
	seen, err := sh.show(ctx, stop, shown, st, bar)
	if err != nil {
		return causeOf(ctx, err)
	}
	bar.close()
	if message := rows.Message(); message != "" && !sh.quiet {
		sh.note(message)
	}
	sh.warn(rows.Warnings())
	elapsed := time.Since(start)
	sh.noteDifferences(ctx, st, elapsed)
	if sh.settings.timing {
		took := fmt.Sprintf("%v, %s", roundDuration(elapsed), plural(seen.rows, "row"))
		if !seen.paged.IsZero() { // the rest is the user's time
			took = roundDuration(seen.paged.Sub(start)) + " until the pager opened"
		}
		sh.note("time: " + took)
	}
	return nil
}

// forReader returns the rows to show for a statement. They are its own, unless a person reads a
// description of columns.
func (sh *shell) forReader(st statement, rows result) (result, error) {
	shown, ok := rows.(shownRows)
	if !ok || !sh.personReads() || !display.IsDescription(st.text, rows) {
		return rows, nil
	}
	described, err := display.Description(shown.Rows)
	return shownRows{described}, err
}

// withTimeout returns a context that ends after the time that --timeout allows.
func (sh *shell) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if sh.settings.timeout <= 0 {
		return ctx, func() {}
	}
	return context.WithTimeoutCause(ctx, sh.settings.timeout, fmt.Errorf("%w after %v", errTimedOut, sh.settings.timeout))
}

// causeOf returns the reason why ctx ended, if that made a statement fail with err. Otherwise it
// returns err.
func causeOf(ctx context.Context, err error) error {
	if end, ok := ctx.Deadline(); ok && errors.Is(err, context.DeadlineExceeded) && time.Until(end) < time.Second {
		<-ctx.Done() // a node ended the statement; its clock is a little ahead
	}
	if ctx.Err() != nil && !errors.Is(err, errClosedOutput) {
		return context.Cause(ctx)
	}
	return err
}

// note prints text for the user on standard error.
func (sh *shell) note(text string) {
	fmt.Fprintln(sh.env.stderr, visibleLines(objstore.Redact(text)))
}

// report prints an error for the user.
func (sh *shell) report(err error) { sh.reportIn("", statement{}, err) }

// reportIn prints an error of a statement and its position, which is FILE:LINE:COLUMN if the
// script has a name.
func (sh *shell) reportIn(name string, st statement, err error) {
	var reported reportedError
	if errors.Is(err, errClosedOutput) || errors.As(err, &reported) {
		return
	}
	if errors.Is(err, errInterrupted) || errors.Is(err, errTerminated) {
		if isTerminal(sh.env.stderr) {
			io.WriteString(sh.env.stderr, "\r\x1b[K") // the output may end in the middle of a row
		}
		sh.note(err.Error())
		return
	}
	where, message := "", objstore.Redact(err.Error())
	if name != "" {
		where = fmt.Sprintf("%s:%d: ", name, st.at.line)
	}
	if e, ok := errors.AsType[*engine.Error](err); ok {
		message = e.Error()
		if e.Line > 0 {
			if e.Statement == st.text { // the texts differ if a dot command made or repeated the statement
				at := st.at.after(e.Statement[:e.Pos])
				message = fmt.Sprintf("line %d, column %d: %s", at.line, at.column, e.Msg)
				if name != "" {
					where, message = fmt.Sprintf("%s:%d:%d: ", name, at.line, at.column), e.Msg
				}
			}
			width, _ := terminalSize(sh.env.stderr)
			message += "\n" + e.Excerpt(width)
		}
		if e.Hint != "" {
			message += "\n" + e.Hint
		}
		if callsHistogramTable(e) { // DuckDB has such a table function
			message += "\n.histogram TABLE COLUMN draws it"
		}
	}
	message += advise(err, sh.node.addr != "")
	fmt.Fprintln(sh.env.stderr, visibleLines(where)+styled(sh.colored(sh.env.stderr), red, "error:")+" "+visibleLines(message))
}

// newProgressBar returns a progress bar on standard error, which is not drawn if that is not a
// terminal.
func (sh *shell) newProgressBar() *progressBar {
	if !isTerminal(sh.env.stderr) {
		return &progressBar{}
	}
	return &progressBar{w: sh.env.stderr, width: func() int {
		width, _ := terminalSize(sh.env.stderr)
		return width
	}}
}

// hasUTF8 reports whether the locale uses UTF-8. It does unless it says otherwise.
func hasUTF8(getenv func(string) string) bool {
	for _, name := range []string{"LC_ALL", "LC_CTYPE", "LANG"} {
		if value := getenv(name); value != "" {
			value = strings.ToUpper(value)
			return strings.Contains(value, "UTF-8") || strings.Contains(value, "UTF8") ||
				!strings.Contains(value, ".") && value != "C" && value != "POSIX"
		}
	}
	return true
}

// readFile runs a script from a file, or from standard input for "-", and reports its errors.
func (sh *shell) readFile(ctx context.Context, path string, last bool) error {
	if path == "-" {
		return sh.runScript(ctx, sh.env.stdin, "stdin", false)
	}
	f, err := os.Open(path)
	if err != nil {
		err = fmt.Errorf("cannot read the script: %w", err)
		sh.report(err)
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	return sh.runScript(ctx, f, path, last && err == nil && info.Mode().IsRegular())
}
