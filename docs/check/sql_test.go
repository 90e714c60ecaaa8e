package check

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

var update = flag.Bool("update", false, "write the output of the examples into the pages")

// TestExamplesGiveWhatThePageSays runs the SQL of each page by eau2sh, a block at a time, over the
// files of examples.
func TestExamplesGiveWhatThePageSays(t *testing.T) {
	t.Parallel()
	program := buildShell(t, t.TempDir())
	for _, name := range pagesWith(t, "sql") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			page, all := blocks(t, name)
			dir := filepath.Join(t.TempDir(), "examples")
			copyTree(t, "examples", dir)
			env, updated, written := environment(t), "", 0
			for i, b := range all {
				if b.lang != "sql" {
					continue
				}
				command := proctest.Command(t, program, "--no-init", "--dialect", dialectOf(page),
					"--dir", filepath.Join(dir, "tables"), "--mode", "table", "-f", "-")
				command.Dir, command.Env, command.Stdin = dir, env, strings.NewReader(b.text)
				raw, err := command.CombinedOutput()
				got := trimLines(string(raw))
				if i+1 == len(all) || all[i+1].lang != "text" {
					if err != nil {
						t.Errorf("%s:%d: %v\n%s%s", name, b.line, err, b.text, got)
					}
					continue
				}
				want := all[i+1]
				if err := difference(want.text, got); err != nil && !*update {
					t.Errorf("%s:%d:\n%s%v", name, b.line, b.text, err)
				}
				updated += page[written:want.start] + got
				written = want.end
			}
			if *update {
				if err := os.WriteFile(name, []byte(updated+page[written:]), 0o666); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// dialectOf returns the dialect in which each SQL block of a page begins.
func dialectOf(page string) string {
	if strings.Contains(page, "<!-- dialect: duckdb -->") {
		return "duckdb"
	}
	return "standard"
}

// trimLines removes blanks at the ends of lines, which pages do not keep.
func trimLines(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	return b.String()
}
