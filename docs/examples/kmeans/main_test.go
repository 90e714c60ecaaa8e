package main

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/app"
	"github.com/eau2db/eau2/internal/tools/nodetest"
	"github.com/eau2db/eau2/internal/tools/proctest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// lastNote is the environment variable that makes the test binary run the program. The process is
// killed when it prints the value as a note.
const lastNote = "KMEANS_TEST_LAST_NOTE"

func TestMain(m *testing.M) {
	if note, ok := os.LookupEnv(lastNote); ok {
		a := &kmeans{out: os.Stdout, notes: killer(note)}
		a.addFlags(flag.CommandLine)
		app.Main(a)
		return
	}
	goleak.VerifyTestMain(m)
}

type killer string

func (k killer) Write(note []byte) (int, error) {
	if string(note) == string(k)+"\n" {
		self, _ := os.FindProcess(os.Getpid()) // it exists
		self.Kill()
		select {}
	}
	return os.Stderr.Write(note)
}

const (
	clusters = 5
	rounds   = 6
)

// input writes random points. It returns the arguments that cluster them, and the right answer.
// The points have no clusters, so that each round moves the centroids.
func input(t *testing.T, seed uint64) (args []string, want string) {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 1))
	all := make([][3]float64, testsize.Of(5_000, 20_000, 300_000))
	var text strings.Builder
	for i := range all {
		all[i] = [3]float64{100 * random.Float64(), 30 * random.NormFloat64(), float64(random.IntN(50))}
		fmt.Fprintf(&text, "<%v><%v><%v>\n", all[i][0], all[i][1], all[i][2])
	}
	args = []string{"-k", strconv.Itoa(clusters), "-rounds", strconv.Itoa(rounds), write(t, text.String())}
	return args, plainLoop(all)
}

func plainLoop(all [][3]float64) (printed string) {
	centroids := [clusters][3]float64(all)
	var counts [clusters]int
	for range rounds {
		var totals [clusters][3]float64
		clear(counts[:])
		for _, p := range all {
			var distances []float64
			for _, c := range centroids {
				distances = append(distances, math.Hypot(math.Hypot(p[0]-c[0], p[1]-c[1]), p[2]-c[2]))
			}
			c := slices.Index(distances, slices.Min(distances))
			counts[c]++
			totals[c] = [3]float64{totals[c][0] + p[0], totals[c][1] + p[1], totals[c][2] + p[2]}
		}
		for c, sum := range totals {
			n := float64(counts[c])
			centroids[c] = [3]float64{sum[0] / n, sum[1] / n, sum[2] / n}
		}
	}
	for c, n := range counts {
		printed += fmt.Sprintf("%d\t%.6g\n", n, centroids[c])
	}
	return printed
}

func write(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "points.sor")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// runLocal runs the program on nodes in this process.
func runLocal(t *testing.T, nodes int, dir string, args ...string) (printed string, err error) {
	t.Helper()
	var out bytes.Buffer
	a := &kmeans{out: &out, notes: io.Discard}
	a.addFlags(flag.NewFlagSet("kmeans", flag.ContinueOnError))
	if err := a.flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	err = app.RunLocal(t.Context(), nodes, a, engine.Options{Dir: dir})
	return out.String(), err
}

// The second run has other points, so it must see no value of the first.
func TestTwoRunsOnTheSameDirectoriesGiveTheAnswersOfAPlainLoop(t *testing.T) {
	for _, nodes := range []int{1, 4} {
		dir := t.TempDir()
		for seed := range uint64(2) {
			args, want := input(t, seed)
			if got, err := runLocal(t, nodes, dir, args...); got != want || err != nil {
				t.Errorf("run %d on %d nodes: %v, printed\n%swant\n%s", seed, nodes, err, got, want)
			}
		}
	}
}

func TestEmptySharesAndClusters(t *testing.T) {
	got, err := runLocal(t, 4, "", "-k", "2", "-rounds", "1", write(t, "<1><2>\n<1><2>\n<4><8>\n"))
	if want := "3\t[2 4]\n0\t[1 2]\n"; got != want || err != nil {
		t.Errorf("%v, printed\n%swant\n%s", err, got, want)
	}
}

func TestMistakesAreReported(t *testing.T) {
	for want, args := range map[string][]string{
		"one FILE is needed":             nil,
		"must be positive":               {"-k", "0", "points.sor"},
		"missing.sor":                    {"missing.sor"},
		"2 points are too few for 3":     {write(t, "<1.5>\n<2.5>\n")},
		"no rows":                        {write(t, "")},
		"no value in column c1":          {"-k", "1", write(t, "<1><2>\n<3><4>\n<5><>\n")},
		"column c0 is STRING, not FLOAT": {"-k", "1", write(t, "<a><2>\n")},
	} {
		if _, err := runLocal(t, 2, "", args...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}

// runProcesses runs three processes with directories in dir, and kills the one that prints the note
// last. It returns what they have printed, and their notes.
func runProcesses(t *testing.T, dir, last string, args []string) (printed, notes string) {
	t.Helper()
	gossip := nodetest.FreeAddress(t)
	var processes [3]*proctest.Cmd
	var stdout, stderr [3]bytes.Buffer
	for i := range processes {
		name := fmt.Sprint("node", i)
		own := []string{"-join", gossip, "-nodes", "3", "-name", name, "-dir", filepath.Join(dir, name), "-v"}
		if i == 0 {
			own[0] = "-bind"
		}
		c := proctest.Command(t, os.Args[0], append(own, args...)...)
		c.Env, c.Limit = append(os.Environ(), lastNote+"="+last), 2*time.Minute
		c.Stdout, c.Stderr = &stdout[i], &stderr[i]
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		processes[i] = c
	}
	for i, c := range processes {
		if err := c.Wait(); (err != nil) != strings.HasPrefix(last, fmt.Sprint("node ", i)) {
			t.Errorf("process %d ends with %v:\n%s", i, err, &stderr[i])
		}
		printed, notes = printed+stdout[i].String(), notes+stderr[i].String()
	}
	return printed, notes
}

// After each first run, with or without a death, a second one uses the same directories.
func TestThreeProcessesGiveTheAnswerOfAPlainLoop(t *testing.T) {
	for _, last := range []string{"", "node 0: round 3", "node 1: round 4", "node 2: round 6", "node 2: reading share 2"} {
		t.Run(last, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for seed, last := range []string{last, ""} {
				args, want := input(t, uint64(seed))
				got, notes := runProcesses(t, dir, last, args)
				if got != want {
					t.Errorf("run %d printed\n%swant\n%snotes:\n%s", seed, got, want, notes)
				}
				if reads := strings.Count(notes, "reading share"); last == "" && reads != 3 {
					t.Errorf("run %d has read %d shares, want 3:\n%s", seed, reads, notes)
				}
			}
		})
	}
}
