package compare

import (
	"context"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/tools/proctest"
)

var functionsFrom []string

func init() {
	flag.Func("functions-from", "an earlier build of testdata/functions; may be repeated", func(p string) error {
		functionsFrom = append(functionsFrom, p)
		return nil
	})
}

func TestGoFunctions(t *testing.T) {
	if functionsFrom == nil {
		t.Skip("it needs the programs of earlier releases: run make compare-functions")
	}
	const source = "github.com/eau2db/eau2/engine/internal/systest/compare/testdata/functions"
	current, err := proctest.Build(t.TempDir(), source)
	if err != nil {
		t.Fatal(err)
	}
	names, err := exec.CommandContext(t.Context(), current).Output()
	if err != nil {
		t.Fatal(err)
	}
	inputs, unjudged := strings.Fields(string(names)), 0
	for _, input := range inputs {
		t.Run(input, func(t *testing.T) {
			var before []trial
			for _, program := range functionsFrom {
				before = append(before, functionsTrial(t, program, input))
			}
			switch v, details := judge(functionsTrial(t, current, input), before); v {
			case releasesAreSlow:
				unjudged++
				fallthrough
			case same:
				t.Logf("%s\n%s", v, details)
			default:
				t.Errorf("%s\n%s", v, details)
			}
		})
	}
	if unjudged > len(inputs)/4 {
		t.Errorf("the releases are too slow for %d of the inputs", unjudged)
	}
}

// functionsTrial runs a build of testdata/functions, which measures its own time.
func functionsTrial(t *testing.T, program, input string) trial {
	return func(limit time.Duration) outcome {
		ctx, cancel := context.WithTimeout(t.Context(), hangTime)
		defer cancel()
		o := outcome{program: filepath.Base(program)}
		var answer int64
		out, err := exec.CommandContext(ctx, program, input).CombinedOutput()
		if err == nil {
			_, err = fmt.Sscan(string(out), &answer, &o.cpu)
		}
		if err != nil {
			o.err = fmt.Errorf("%w: %s", err, out)
		} else if o.isStopped = o.cpu > limit; !o.isStopped {
			o.rows = [][]engine.Value{{engine.IntValue(answer)}}
		}
		return o
	}
}
