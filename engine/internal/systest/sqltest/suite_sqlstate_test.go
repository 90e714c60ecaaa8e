package sqltest

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// testdata/sqlstates has the code and the message of each error of the scripts, as they were
// released. Clients rely on the codes, so no flag rewrites the file. If a message is reworded,
// change it there and keep its code.
func TestErrorsKeepTheirCodes(t *testing.T) {
	want := recordedCodes(t)
	seen := map[string]bool{}
	for i, engine := range SuiteEngines {
		scripts := []string{"suite", "files", "advice"}
		if i > 0 && testing.Short() || testsize.Race {
			scripts = []string{"suite/errors.txt"}
		} else if i > 0 {
			scripts = []string{"suite"}
		}
		for _, script := range scripts {
			t.Run(engine.Name+"/"+script, func(t *testing.T) {
				path, err := filepath.Abs(filepath.Join("testdata", script))
				if err != nil {
					t.Fatal(err)
				}
				datadriven.Walk(t, path, func(t *testing.T, path string) {
					checker := &codeChecker{Querier: engine.Open(t), t: t, want: want, seen: seen}
					s := &suite{engine: checker}
					t.Chdir(t.TempDir())
					datadriven.RunTest(t, path, s.run)
					checker.checkRows()
				})
			})
		}
	}
	for message := range want {
		if !seen[message] && !testsize.Race {
			t.Errorf("no script has the error %q", message)
		}
	}
}

// recordedCodes returns the codes by the stable part of their messages. A message has two if both
// the binder and the execution give it.
func recordedCodes(t *testing.T) map[string]string {
	text, err := os.ReadFile("testdata/sqlstates")
	if err != nil {
		t.Fatal(err)
	}
	codes := map[string]string{}
	for line := range strings.Lines(string(text)) {
		code, message, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		codes[stableMessage(message)] += code + " "
	}
	return codes
}

// varyingText matches what differs between runs: which row overflows first, and the folder of a
// script's input.
var varyingText = regexp.MustCompile(`(overflow): -?\d+|\S*(in\.sor)`)

func stableMessage(message string) string {
	return varyingText.ReplaceAllString(strings.ReplaceAll(message, "\n", " "), "$1$2")
}

// codeChecker compares the code of each error of a Querier with the recorded one.
type codeChecker struct {
	Querier
	t    *testing.T
	want map[string]string
	seen map[string]bool
	rows *Rows // of the previous statement, which may have failed while they were read
}

func (c *codeChecker) Query(ctx context.Context, text string, args ...any) (*Rows, error) {
	c.checkRows()
	rows, err := c.Querier.Query(ctx, text, args...)
	c.rows = rows
	c.check(err)
	return rows, err
}

func (c *codeChecker) checkRows() {
	if c.rows != nil {
		c.check(c.rows.Err())
	}
}

func (c *codeChecker) check(err error) {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return
	}
	message := stableMessage(e.Msg)
	c.seen[message] = true
	if want, recorded := c.want[message]; recorded && !strings.Contains(want, e.SQLState()+" ") {
		c.t.Errorf("%q has the code %s, want %s", e.Msg, e.SQLState(), want)
	}
}
