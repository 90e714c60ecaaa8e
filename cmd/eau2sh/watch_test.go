//go:build unix

package main

import (
	"os"
	"strings"
	"testing"
)

func TestWatchOutlivesErrorsWithoutBail(t *testing.T) {
	term := startTerminal(t, 60, 24)
	term.send(".bail off\r.output " + os.DevNull + "\rFAIL;\r.watch 0.01\r") // nothing clears the screen
	term.awaitThat("four errors", func(screen string) bool { return strings.Count(screen, "error:") >= 4 })
	term.send(ctrlC)
	term.awaitEnd("interrupted\neau2> ▮")
}
