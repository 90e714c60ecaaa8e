package main

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"strings"

	"github.com/jedib0t/go-pretty/v6/text"
)

// pager is a program that shows results that are too large for the terminal.
type pager struct {
	env           environment
	command       string
	width, height int  // the size of the terminal
	chops         bool // long lines are cut and can be scrolled, instead of wrapping
}

// start starts the program. With the options here less shows styles and leaves the text on the
// screen, and its last line says how to leave. The user's own options come later and win.
func (p *pager) start() (*output, error) {
	options := "RX"
	if p.chops {
		options = "SRX"
	}
	options = "LESS=" + options + " -Ps?e(END) .arrows and space scroll, q returns to the prompt$"
	// Keys that a user meant for the prompt must not write files or run commands in the pager.
	return openCommand(p.env, p.command, options+" "+os.Getenv("LESS"), "LESSSECURE=1")
}

// fits reports whether the terminal can show text, with a note and the prompt below it.
func (p *pager) fits(shown []byte) bool {
	rows := 3
	for line := range bytes.Lines(shown) {
		width := text.StringWidthWithoutEscSequences(string(bytes.TrimRight(line, "\n")))
		if p.chops && width > p.width {
			return false
		}
		if rows += max(1, (width+p.width-1)/p.width); rows > p.height {
			return false
		}
	}
	return true
}

// pagerCommand returns the command of the pager, or "" if results go to the terminal as they are.
func (sh *shell) pagerCommand() string {
	words := strings.Fields(sh.env.pager)
	wanted := sh.settings.pager == pageAlways || sh.settings.pager == pageLast && sh.whole
	if !sh.interactive || !wanted || len(words) == 0 || !canMove(sh.env.getenv) {
		return ""
	}
	if _, err := exec.LookPath(words[0]); err != nil {
		return ""
	}
	return sh.env.pager
}

// newPage returns an empty page for an output, with a pager if that is a terminal.
func (sh *shell) newPage(ctx context.Context, out *output) *page {
	p := newPage(ctx, out)
	if command := sh.pagerCommand(); out.terminal && command != "" {
		p.pager = &pager{env: sh.env, command: command}
		p.pager.width, p.pager.height = terminalSize(out.of)
	}
	return p
}

// canMove reports whether the terminal obeys escape sequences.
func canMove(getenv func(string) string) bool {
	term := getenv("TERM")
	return term != "dumb" && obeysEscapes(term)
}

// colored reports whether text for a stream may have styles.
func (sh *shell) colored(stream any) bool {
	return isTerminal(stream) && canMove(sh.env.getenv) && sh.env.getenv("NO_COLOR") == ""
}
