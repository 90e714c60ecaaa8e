package main

import (
	"errors"
	"fmt"
	"testing"

	"github.com/eau2db/eau2/engine"
)

func TestAdviceNamesTheFlag(t *testing.T) {
	memory := fmt.Errorf("a query: %w", engine.OptionError("Memory"))
	for _, c := range []struct {
		err       error
		connected bool
		want      string
	}{
		{engine.ErrNoTable, false, ""},
		{memory, false, "\n--memory SIZE sets how much there is"},
		{memory, true, "\nthe node takes more if it starts with --memory SIZE"},
		{errors.Join(memory, engine.OptionError("Dir")), false,
			"\n--memory SIZE sets how much there is\n--dir DIR opens a directory, which keeps tables on disk"},
		{engine.OptionError("TempLimit"), false, "\n--temp-limit SIZE sets how much may go to disk"},
		{fmt.Errorf("open d: %w", engine.ErrLocked), false, "\n--read-only reads its tables meanwhile"},
		{engine.OptionError("Files"), true, "\neau2sh serve --files DIR lets the node read those below DIR"},
	} {
		if got := advise(c.err, c.connected); got != c.want {
			t.Errorf("%v: %q, want %q", c.err, got, c.want)
		}
	}
}
