//go:build unix

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

func TestEditingStatementsOfSeveralLines(t *testing.T) {
	term := startTerminal(t, 60, 24)
	term.send("SELECT 1,\r'b',\r3")
	term.awaitEnd("eau2> SELECT 1,\n   -> 'b',\n   -> 3▮")
	term.send(up)
	term.awaitEnd("eau2> SELECT 1,\n   -> '▮b',\n   -> 3")
	term.send("a" + up + up) // the history is empty
	term.awaitEnd("eau2> SE▮LECT 1,\n   -> 'ab',\n   -> 3")
	term.send("\x05" + left + "0" + down + "\x01x" + "\x7f" + down + down + "\x1b[F;\r")
	term.awaitEnd("┌─────┬────────┬─────┐\n│  x1 │ x2     │  x3 │\n│ INT │ STRING │ INT │\n├─────┼────────┼─────┤\n│  10 │ ab     │   3 │\n└─────┴────────┴─────┘\n1 row\neau2> ▮")
	term.send("SELECT 4;\r")
	term.awaitEnd("│   4 │\n└─────┘\n1 row\neau2> ▮")
	term.send(up + up)
	term.awaitEnd("eau2> SELECT 10,\n   -> 'ab',\n   -> 3;▮")
	term.send(up + "\x05\x1b\r5,") // Alt-Enter
	term.awaitEnd("eau2> SELECT 10,\n   -> 'ab',\n   -> 5,▮\n   -> 3;")
	term.send("\r") // it is complete, wherever the cursor is
	term.awaitEnd("│  10 │ ab     │   5 │   3 │\n└─────┴────────┴─────┴─────┘\n1 row\neau2> ▮")
	term.send("SELECT 'a\r-- ;\r")
	term.awaitEnd("eau2> SELECT 'a\n   '> -- ;\n   '> ▮")
	term.send(ctrlC)
	term.awaitEnd("^C\neau2> ▮")
	term.send("SELECT 6 /* it's\r*/,\r")
	term.awaitEnd("eau2> SELECT 6 /* it's\n   *> */,\n   -> ▮")
	term.send(ctrlC)
	term.awaitEnd("^C\neau2> ▮")
	term.send(up + up + up) // the draft stays in the history
	term.awaitEnd("eau2> SELECT 'a\n   '> -- ;▮")
	term.send(ctrlC)
	term.awaitEnd("^C\neau2> ▮")
	term.send(ctrlC) // before the prompt is there, the system would throw away what follows
	term.awaitEnd("eau2> ^C\neau2> ▮")
	term.send(up)
	term.awaitEnd("eau2> SELECT 6 /* it's\n   *> */,▮") // and not twice
}

func TestADraftOpensInTheEditor(t *testing.T) {
	home := t.TempDir()
	editor := filepath.Join(home, "editor.sh")
	write(t, editor, "sed -i \"s/2/3/\" \"$1\"\n")
	term := startTerminalIn(t, home, []string{"EDITOR=sh " + editor}, 60, 24)
	term.send("SELECT 1,\r2\r.edit\r")
	term.awaitEnd("SELECT 1,\n3;\n┌─────┬─────┐\n│  x1 │  x2 │\n│ INT │ INT │\n├─────┼─────┤\n│   1 │   3 │\n└─────┴─────┘\n1 row\neau2> ▮")
	term.send(`SELECT 2 \e` + "\r")
	term.awaitEnd("│   3 │\n└─────┘\n1 row\neau2> ▮")
	term.send(up)
	term.awaitEnd("eau2> SELECT 3;▮")
	term.send(up)
	term.awaitEnd("eau2> SELECT 2▮") // the draft
	term.send(up)
	term.awaitEnd("eau2> SELECT 1,\n   -> 3;▮")
}

func TestLargeResultsOpenInThePager(t *testing.T) {
	for _, c := range []struct{ name, pager, typed, want string }{
		{"a small result", "sed s/^/P/", "ROWS 2;", "│   2 │ row 2  │\n└─────┴────────┘\n2 rows"},
		{"a tall result", "sed -n '1,5s/^/P/p;$s/^/P/p'", "ROWS 100;", "P│   1 │ row 1   │\nP100 rows"},
		{"a wide result", `sed 's/\(.\{20\}\).*/\1/'`, "SELECT '" + strings.Repeat("x", 60) + "', 2;", "│ xxxxxxxxxxxxxxxxxx\n└───────────────────\n1 row"},
		{"a long text that wraps", `sed 's/\(.\{20\}\).*/\1/'`, "SELECT '" + strings.Repeat("x", 60) + "'\\G", "x1: " + strings.Repeat("x", 56) + "\nxxxx\n1 row"},
		{"the user leaves", "head -n 5", "FOREVER;", "│    1 │ row 1    │"},
		{"it does not read", "true", "FOREVER;", "eau2> FOREVER;"},
		{"it is off", "sed s/^/P/", ".pager off\rROWS 100;", "│ 100 │ row 100 │\n└─────┴─────────┘\n100 rows (14 shown), 2 columns; .last shows all"},
		{"it is missing", "no-such-pager", "ROWS 50;", "│  50 │ row 50 │\n└─────┴────────┘\n50 rows (14 shown), 2 columns; .last shows all"},
		{"all of a cut table", "", "ROWS 100;\r.last", "│ 100 │ row 100 │\n└─────┴─────────┘\n100 rows"},
		{"the help", "head -n 1", ".help", ".bail on|off           stop a script at its first error"},
		{"not all", "sed s/^/P/", ".maxrows 30\rROWS 100;", "P│  30 │ row 30 │\nP└─────┴────────┘\nP100 rows (30 shown), 2 columns; .last shows all"},
		{"not by default", "sed s/^/P/", ".pager auto\rROWS 100;", "\n100 rows (14 shown), 2 columns; .last shows all"},
		{"by default for .last", "sed s/^/P/", ".pager auto\rROWS 100;\r.last", "P└─────┴─────────┘\nP100 rows"},
		{"less says how to leave", `sh -c 'echo "$LESS" | grep -o "q returns.*prompt"'`, "FOREVER;", "\nq returns to the prompt"},
	} {
		t.Run(c.name, func(t *testing.T) {
			term := startTerminalIn(t, t.TempDir(), []string{"PAGER=" + c.pager}, 60, 24)
			term.send(".pager on\r" + c.typed + "\r")
			term.awaitEnd(c.want + "\neau2> ▮")
			term.send("SELECT 'after';\r")
			term.awaitEnd("│ after  │\n└────────┘\n1 row\neau2> ▮")
		})
	}
}

func TestTheEndsOfALongTable(t *testing.T) {
	term := startTerminal(t, 60, 60)
	term.send("ROWS 5000;\r")
	term.awaitEnd("│    … │ …        │\n│ 4976 │ row 4976 │\n" + strings.Join(rowsFrom(4977, 5000), "") +
		"└──────┴──────────┘\n5,000 rows (50 shown), 2 columns; .last shows all\neau2> ▮")
	term.await("├──────┼──────────┤\n│    1 │ row 1    │\n")
}

func rowsFrom(first, last int) (rows []string) {
	for n := int64(first); n <= int64(last); n++ {
		rows = append(rows, "│ "+itoa(n)+" │ row "+itoa(n)+" │\n")
	}
	return rows
}

func TestColours(t *testing.T) {
	for _, c := range []struct {
		env    string
		styles bool
	}{{"TERM=xterm", true}, {"NO_COLOR=1", false}, {"TERM=dumb", false}} {
		term := startTerminalIn(t, t.TempDir(), []string{"NO_COLOR=", c.env}, 60, 24)
		term.send("SELECT NULL;\rFAIL;\r")
		term.awaitEnd("did you mean SELECT?\neau2> ▮")
		if got := term.styles() > 0; got != c.styles {
			t.Errorf("%s: the screen has styles: %v", c.env, got)
		}
	}
	rows := newList("n INT")
	rows.add(null(engine.Int))
	want := "┌──────┐\n│    \x1b[1mn\x1b[0m │\n├──────┤\n│ \x1b[2mNULL\x1b[0m │\n└──────┘\n"
	if got := render("box", renderOptions{header: true, color: true}, rows); got != want {
		t.Errorf("got %q", got)
	}
}

func TestTablesInTerminalsWithoutUTF8(t *testing.T) {
	term := startTerminalIn(t, t.TempDir(), []string{"LC_ALL=C"}, 60, 24)
	term.send("SELECT 1;\r")
	term.awaitEnd("+-----+\n|  x1 |\n| INT |\n+-----+\n|   1 |\n+-----+\n1 row\neau2> ▮")
}

// A long statement is shown as a whole when it runs.
func TestPastedStatementLongerThanTheScreen(t *testing.T) {
	home := t.TempDir()
	term := startTerminalIn(t, home, nil, 60, 10)
	var text strings.Builder
	text.WriteString("ROWS 1")
	for n := range int64(3000) {
		text.WriteString("\n-- line " + itoa(n))
	}
	term.send("\x1b[200~" + text.String() + "\x1b[201~")
	term.awaitEnd("-> -- line 2999▮")
	term.send("\r;\r")
	term.awaitEnd("│   1 │ row 1  │\n└─────┴────────┘\n1 row\neau2> ▮")
	term.mu.Lock()
	defer term.mu.Unlock()
	if got := strings.Join(term.screen.scrolled, "\n"); !strings.Contains(got, "eau2> ROWS 1\n   -> -- line 0\n   -> -- line 1\n") {
		t.Errorf("the scrollback begins %.200s", got)
	}
	if b, err := os.ReadFile(filepath.Join(home, historyFile)); err != nil || strings.Count(string(b), "\n") != 1 {
		t.Errorf("the history has %d bytes, %v", len(b), err)
	}
}

// readline does not wait for the next prompt once it has skipped a key, or has had Del.
func TestPastedStatementsAreShownAfterAnyKey(t *testing.T) {
	for name, key := range map[string]string{"Ctrl-V": "\x16", "Up": up, "Del": "a" + left + "\x1b[3~"} {
		term := startTerminal(t, 60, 700)
		term.send(key + "\x1b[200~" + strings.Repeat("SELECT 1;\n", 80) + "SELECT 2;\n\x1b[201~")
		term.awaitEnd("│   2 │\n└─────┘\n1 row\neau2> ▮")
		if got := strings.Count(term.shown(), "eau2> SELECT 1;\n┌"); got != 80 {
			t.Errorf("after %s, %d of 80 statements were shown", name, got)
		}
	}
}
