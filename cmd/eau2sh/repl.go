package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/release"
)

// prompt comes before the first line of a statement, and transactionPrompt within a transaction.
const prompt, transactionPrompt = "eau2> ", "eau2*> "

// nextPrompt returns what comes before the next line of a statement. It shows the quote that is
// open there, if there is one.
func nextPrompt(quote byte) string {
	if quote == 0 {
		quote = '-'
	}
	return "   " + string(quote) + "> "
}

// banner returns the line above the first prompt.
func (sh *shell) banner() string {
	return "eau2sh " + release.Number + ", dialect " + sh.dialect() + ": .help for help, Ctrl-D to leave"
}

// repl reads statements from a terminal and runs them until the user leaves. It returns an error
// only if the editor fails, or if a signal ends the shell.
func (sh *shell) repl() error {
	var err error
	if sh.history, err = openHistory(historyPath(sh.env.getenv)); err != nil {
		sh.report(err)
	}
	s := sh.newScript()
	editor, err := sh.newEditor()
	if err != nil {
		sh.report(err)
		return err
	}
	sh.setEditor(editor)
	defer func() {
		sh.setEditor(nil)
		editor.close()
	}()
	sh.note(sh.banner())
	if hint := sh.dialectHint(context.Background()); hint != "" {
		sh.note(hint)
	}

	var entry strings.Builder // all lines since the last complete statement
	for !sh.quit {
		if sh.history.changed {
			editor.setHistory(sh.history.entries)
			sh.history.changed = false
		}
		shown := promptFor(s)
		if shown == prompt && sh.inTransaction() {
			shown = transactionPrompt
		}
		line, err := editor.readLine(shown)
		switch {
		case errors.Is(err, errInterrupted):
			if draft := strings.TrimSpace(entry.String() + line); !slices.Contains(sh.history.entries, draft) {
				sh.remember(draft)
			}
			s = sh.newScript()
			entry.Reset()
			continue
		case err == io.EOF:
			return sh.checkTerminated()
		case err != nil:
			err = fmt.Errorf("cannot read from the terminal: %w", err)
			sh.report(err)
			return err
		}
		entry.WriteString(line + "\n")
		stmts := []statement{{text: ".edit", dot: true}}
		if draft, found := cutEdit(entry.String()); found {
			s, sh.last = sh.newScript(), statement{text: draft}
			sh.remember(draft) // the draft must survive a failing editor
			entry.Reset()
		} else {
			stmts = s.feed(line)
		}
		if s.blank() {
			sh.remember(entry.String())
			entry.Reset()
			s.line = 0 // positions are relative to the last input
		}
		if len(stmts) > 0 {
			sh.runEntered(stmts)
		}
	}
	return sh.checkTerminated()
}

// remember adds an entry to the history.
func (sh *shell) remember(entry string) {
	if err := sh.history.add(entry); err != nil {
		sh.report(err)
	}
}

// cutEdit returns the draft before .edit or \e at the end of a text, if there is one.
func cutEdit(text string) (draft string, found bool) {
	text = strings.TrimSpace(text)
	if draft, found = strings.CutSuffix(text, `\e`); !found {
		draft, found = strings.CutSuffix(text, "\n.edit")
	}
	draft = strings.TrimSpace(draft)
	if !found || draft == "" {
		return "", false
	}
	quote, _ := openQuote(draft, nil)
	return draft, quote == 0
}

// runEntered runs statements that were entered at the prompt. What the user types meanwhile is not
// shown, unless it is for an editor.
func (sh *shell) runEntered(stmts []statement) {
	ctx, done := sh.interruptible(context.Background())
	defer done()
	if in, ok := sh.env.stdin.(*os.File); ok && !stmts[0].dot {
		defer muteTerminal(int(in.Fd()))()
	}
	sh.warnings.isStale = true
	sh.runAll(ctx, stmts, "")
}

func promptFor(s *script) string {
	if s.blank() {
		return prompt
	}
	quote, _ := openQuote(s.pending.String(), nil)
	return nextPrompt(quote)
}

// newEditor returns the editor that suits the terminal.
func (sh *shell) newEditor() (lineEditor, error) {
	out := sh.env.stdout
	if !isTerminal(out) {
		out = sh.env.stderr
	}
	in, isFile := sh.env.stdin.(*os.File)
	screen, _ := out.(*os.File)
	if !isFile || screen == nil || !canEdit(sh.env.getenv) {
		return newPlainEditor(sh.env.stdin, out), nil
	}
	return newTerminalEditor(in, screen, sh.colored(screen), sh.completeLine)
}

func (sh *shell) setEditor(e lineEditor) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.editor = e
}

// dropInput forgets the rest of a pasted script when a statement of it is interrupted.
func (sh *shell) dropInput() {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if sh.editor != nil {
		sh.editor.dropInput()
	}
}

// hangUp ends the prompt when a signal ends the shell.
func (sh *shell) hangUp() {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.terminated = true
	if sh.editor != nil {
		sh.editor.hangUp()
	}
}

// checkTerminated returns errTerminated if a signal ended the prompt, and nil otherwise.
func (sh *shell) checkTerminated() error {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if sh.terminated {
		return errTerminated
	}
	return nil
}
