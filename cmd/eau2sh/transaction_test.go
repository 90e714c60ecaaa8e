//go:build unix

package main

import (
	"strings"
	"testing"
)

func TestTransactionsInScripts(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	node := p.serve()
	defer node.stop(t)
	for _, where := range [][]string{{"--dir", "tables"}, {"--connect", node.addr}} {
		stdout, stderr, code := p.run(append(where, "-e", "BEGIN; CREATE TABLE kept AS SELECT 1 AS x", "-e", "COMMIT; BEGIN",
			"-e", "CREATE TABLE fresh (x INT); DELETE FROM kept RETURNING x + 41", "-e", ".tables")...)
		if code != exitFailed || !strings.Contains(stdout, "\n42\n") || !strings.Contains(stdout, "fresh") ||
			!strings.Contains(stderr, "1 row deleted") || !strings.HasSuffix(stderr, errUncommitted.Error()+"\n") {
			t.Errorf("%v: exit code %d\n%s%s", where, code, stdout, stderr)
		}
		if stdout, stderr, _ = p.run(append(where, "-e", "CREATE TABLE fresh AS FROM kept; FROM fresh")...); stdout != "x\n1\n" {
			t.Errorf("%v: then\n%s%s", where, stdout, stderr)
		}
	}
}

func TestThePromptShowsAnOpenTransaction(t *testing.T) {
	t.Parallel()
	term := startTerminalIn(t, t.TempDir(), []string{asShell + "=" + realEngine}, 80, 24)
	term.send("BEGIN;\r")
	term.await(transactionPrompt + "▮")
	term.send("\x04")
	term.await("rolled back")
	if term.exit() != exitOK {
		t.Error("leaving fails")
	}
}
