//go:build unix || windows

package main

import (
	"errors"
	"io"
	"os"
	"runtime"
	"slices"
	"sync/atomic"

	"github.com/chzyer/readline"
)

// readlineEditor is the lineEditor of a terminal: readline, and what it lacks. Its input comes
// through a terminalInput, and its output goes through a view. Completion and pasting change the
// line in OnChange, because readline itself can neither replace typed text nor insert a text at
// once.
//
// Only one goroutine may call readLine and close. readline's own goroutine calls filter, OnChange
// and Paint.
type readlineEditor struct {
	rl       *readline.Instance
	in       *terminalInput
	view     *view
	complete func(line []rune, pos int) completion
	recalls  bool        // the history has entries
	starting atomic.Bool // readLine has begun, and readline has not yet painted the prompt
}

// newTerminalEditor returns the editor of a terminal. Keys come from in, and the line is shown on
// out.
func newTerminalEditor(in, out *os.File, color bool, complete func(line []rune, pos int) completion) (lineEditor, error) {
	v := &view{w: screenOf(out), color: color, size: func() (int, int) { return terminalSize(out) }}
	input, err := newTerminalInput(in, v.repaint)
	if err != nil {
		return nil, err
	}
	e := &readlineEditor{in: input, view: v, complete: complete}
	raw := rawMode{terminal: int(in.Fd()), out: v.w}
	e.rl, err = readline.NewEx(&readline.Config{
		Prompt:                 string(runePrompt),
		Stdin:                  input,
		Stdout:                 e.view,
		Stderr:                 e.view,
		HistoryLimit:           historyEntries,
		DisableAutoSaveHistory: true,
		HistorySearchFold:      true,
		AutoComplete:           noCompleter{},
		Listener:               e,
		Painter:                e,
		EOFPrompt:              "\n", // none
		FuncFilterInputRune:    e.filter,
		FuncIsTerminal:         func() bool { return true },
		FuncGetWidth:           func() int { return readlineWidth },
		FuncOnWidthChanged:     func(func()) {},
		FuncMakeRaw:            raw.enter,
		FuncExitRaw:            raw.exit,
	})
	if err != nil {
		return nil, errors.Join(err, input.Close(), input.release())
	}
	e.setHistory(nil)
	return e, nil
}

func (e *readlineEditor) readLine(prompt string) (string, error) {
	e.view.begin(prompt)
	e.in.resume()
	e.starting.Store(true)
	line, err := e.rl.Readline()
	e.in.shut()
	switch {
	case e.in.ended(): // readline returns an unfinished line as if it had been entered
		return "", io.EOF
	case errors.Is(err, readline.ErrInterrupt):
		return fromLine(line), errInterrupted
	case err != nil:
		return "", err
	}
	return fromLine(line), nil
}

// Paint opens the input once readline paints the prompt of a new line. After a dropped key,
// readline reads on without a pause, so an earlier Enter would clear its buffer while it paints.
func (e *readlineEditor) Paint(line []rune, _ int) []rune {
	if e.starting.Swap(false) {
		e.in.open()
	}
	return line
}

func (e *readlineEditor) setHistory(entries []string) {
	e.rl.ResetHistory()
	if e.recalls = len(entries) > 0; !e.recalls {
		entries = []string{""} // readline's search fails with an empty history
	}
	for _, entry := range entries {
		e.rl.SaveHistory(string(toLine(entry)))
	}
}

func (e *readlineEditor) dropInput() { e.in.drop() }
func (e *readlineEditor) hangUp()    { e.in.Close() }

func (e *readlineEditor) close() error {
	e.in.Close() // must come first: closing readline waits for its reader
	err := e.rl.Close()
	return errors.Join(err, e.in.release())
}

// filter gets every key before readline does. It returns the key for readline, or false to drop it.
func (e *readlineEditor) filter(r rune) (rune, bool) {
	line, pos := e.view.current()
	searching := e.rl.Operation.IsSearchMode()
	switch r {
	case runeDelete:
		if len(line) == 0 {
			return 0, false
		}
		return readline.CharDelete, true
	case runePaste:
		if searching {
			e.in.pasteAsKeys()
			return 0, false
		}
	case readline.CharEnter, readline.CharCtrlJ:
		if isComplete(fromLine(string(line))) {
			return r, true
		}
		e.in.resume()
		e.rl.Terminal.KickRead() // readline pauses its reader after Enter
		if searching {
			return readline.CharLineEnd, true // ends the search
		}
		return runeEnter, true
	case readline.CharInterrupt, readline.CharDelete: // Ctrl-C and Ctrl-D do not always end the line
		if searching || r == readline.CharDelete && len(line) > 0 {
			e.in.resume()
		}
	case runeNewline:
		return r, !searching
	case runeUp:
		if searching || lineStart(line, pos) == 0 {
			return readline.CharPrev, e.recalls
		}
	case runeDown:
		if searching || lineEnd(line, pos) == len(line) {
			return readline.CharNext, e.recalls
		}
	case readline.CharPrev, readline.CharNext:
		return r, e.recalls
	case readline.CharLineStart:
		if !searching && lineStart(line, pos) > 0 {
			return runeHome, true
		}
	case readline.CharLineEnd:
		if !searching && lineEnd(line, pos) < len(line) {
			return runeEnd, true
		}
	case readline.CharCtrlZ:
		e.suspend()
		return 0, false
	// Keys without a meaning would become characters.
	case 15, 17, 22, 24, 28, 29, 30, 31, readline.MetaTranspose:
		return 0, false
	}
	return r, true
}

// OnChange gets the line after every key, and may change it. Before the first key, the key is 0.
func (e *readlineEditor) OnChange(line []rune, pos int, key rune) (newLine []rune, newPos int, ok bool) {
	newLine, newPos = line, pos
	switch key {
	case 0:
		e.view.repaint()
		return nil, 0, false
	case runePaste, runeEnter, runeUp, runeDown, runeHome, runeEnd: // readline has inserted the key itself
		if pos == 0 || line[pos-1] != key {
			break
		}
		before, after := line[:pos-1], line[pos:]
		newLine, newPos, ok = slices.Concat(before, after), pos-1, true
		if key == runeEnter {
			newLine = append(newLine, runeNewline)
			newPos = len(newLine)
			break
		}
		if key != runePaste {
			newPos = moved(newLine, newPos, key)
			break
		}
		pasted := toLine(e.in.takePaste(func(text string) (first, rest string, enter bool) {
			if len(after) > 0 {
				return text, "", false
			}
			return cutPasted(fromLine(string(before)), text)
		}))
		newLine, newPos = slices.Concat(before, pasted, after), newPos+len(pasted)
	case readline.CharInterrupt: // Ctrl-C has ended a search, and readline keeps what was found
		newLine, newPos, ok = nil, 0, len(line) > 0
	case readline.CharCtrlL:
		if runtime.GOOS == "windows" { // there readline moves the cursor itself, and writes nothing
			io.WriteString(e.view, "\x1b[H")
		}
	case readline.CharTab:
		c := e.complete(line, pos)
		if c.list != "" {
			e.view.printAbove(c.list)
		}
		newLine, newPos, ok = c.line, c.pos, true
	}
	e.view.show(newLine, newPos)
	return newLine, newPos, ok
}

// lineStart returns the beginning of the row of a line that has pos in it, and lineEnd its end.
func lineStart(line []rune, pos int) int {
	for pos > 0 && line[pos-1] != runeNewline {
		pos--
	}
	return pos
}

func lineEnd(line []rune, pos int) int {
	for pos < len(line) && line[pos] != runeNewline {
		pos++
	}
	return pos
}

// moved returns where a key moves the cursor within a line of several rows.
func moved(line []rune, pos int, key rune) int {
	start, end := lineStart(line, pos), lineEnd(line, pos)
	switch key {
	case runeHome:
		return start
	case runeEnd:
		return end
	case runeUp:
		return min(lineStart(line, start-1)+pos-start, start-1)
	}
	return min(end+1+pos-start, lineEnd(line, end+1))
}

// noCompleter prevents completion by readline, because OnChange does it.
type noCompleter struct{}

func (noCompleter) Do([]rune, int) ([][]rune, int) { return nil, 0 }

// rawMode is the raw mode of a terminal, in which it also marks pasted text.
type rawMode struct {
	terminal int
	out      io.Writer
	restore  func() error // nil outside raw mode
}

func (m *rawMode) enter() (err error) {
	if m.restore != nil {
		return nil
	}
	if m.restore, err = makeRaw(m.terminal); err != nil {
		return err
	}
	io.WriteString(m.out, "\x1b[?2004h")
	return nil
}

func (m *rawMode) exit() error {
	restore := m.restore
	if restore == nil {
		return nil
	}
	m.restore = nil
	io.WriteString(m.out, "\x1b[?2004l")
	return restore()
}
