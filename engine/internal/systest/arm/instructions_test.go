package arm

import (
	"bufio"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// exceptions has the limits of the kernels that need more than a third: see doc.go.
var exceptions = map[string]float64{"SumFloat": 0.4, "ValidUTF8 ASCII": 0.85}

func TestKernelsNeedAThirdOfTheInstructions(t *testing.T) {
	program := compile(t, "internal/kernel", "test", "-c", "-vet=off")
	log := filepath.Join(t.TempDir(), "trace")
	cmd := exec.CommandContext(t.Context(), "qemu-aarch64", "-d", "in_asm,exec,nochain", "-D", log,
		program, "-test.run=TestTracedCalls", "-traced")
	cmd.Env = append(os.Environ(), "GOGC=off", "GODEBUG=asyncpreemptoff=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var names []string
	for line := range strings.Lines(string(out)) {
		if name, ok := strings.CutPrefix(line, "call "); ok {
			names = append(names, strings.TrimSpace(name))
		}
	}
	counts := countInstructions(t, log)
	if len(counts) != len(names) || len(names) == 0 {
		t.Fatalf("the trace has %d of %d calls", len(counts), len(names))
	}
	fmt.Println("| kernel | plain | NEON | ratio |\n|---|--:|--:|--:|")
	for i, name := range names[:len(names)/2] {
		plain, neon := counts[i], counts[len(names)/2+i]
		ratio := float64(neon) / float64(plain)
		fmt.Printf("| %s | %d | %d | %.2f |\n", name, plain, neon, ratio)
		if limit := cmp.Or(exceptions[name], 1.0/3); ratio > limit {
			t.Errorf("%s needs %.3f of its plain loop's instructions, want at most %.3f", name, ratio, limit)
		}
	}
}

// countInstructions returns the number of instructions that a thread ran between each pair of
// calls of traceMark. The log lists each block of instructions when it is translated, and has a
// line for each time that it runs:
//
//	IN: symbol
//	0x0001a2b0:  d65f03c0  ret
//	Trace thread: host address [base/000000000001a2b0/flags/flags] symbol
func countInstructions(t *testing.T, log string) (counts []int) {
	f, err := os.Open(log)
	check(t, err)
	defer f.Close()
	lengths := map[string]int{} // of the blocks, by address
	var block, thread string
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		switch line := lines.Text(); {
		case strings.HasPrefix(line, "IN:"):
			block = ""
		case strings.HasPrefix(line, "0x"):
			if block == "" {
				block, _, _ = strings.Cut(strings.TrimLeft(line, "0x"), ":")
				lengths[block] = 0
			}
			lengths[block]++
		case strings.HasPrefix(line, "OBJD"):
			t.Fatal("this emulator was built without a disassembler")
		case strings.HasPrefix(line, "Trace "):
			by, _, _ := strings.Cut(line, ":")
			_, symbol, _ := strings.Cut(line, "] ")
			switch mark := strings.HasSuffix(symbol, "kernel.traceMark"); {
			case mark && thread == "":
				thread, counts = by, append(counts, 0)
			case mark:
				thread = ""
			case by == thread && !ofScheduler(symbol):
				address := strings.SplitN(line, "/", 3)[1]
				counts[len(counts)-1] += lengths[strings.TrimLeft(address, "0")]
			}
		}
	}
	check(t, lines.Err())
	return counts
}

// ofScheduler reports whether a function runs only because the goroutine is preempted or its stack
// grows. Of the runtime, kernels call only memmove and memclr.
func ofScheduler(symbol string) bool {
	return strings.Contains(symbol, "runtime") && !strings.HasPrefix(symbol, "runtime.mem")
}
