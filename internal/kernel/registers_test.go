//go:build linux && amd64 && !purego

package kernel

import (
	"bufio"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// instruction is a line of a disassembly.
type instruction struct {
	address  uint64
	op, args string
	evex     bool // it has the encoding of AVX-512
}

func (i instruction) wide() bool {
	return strings.Contains(i.args, "%ymm") || strings.Contains(i.args, "%zmm")
}

// legacy reports whether the instruction is an SSE instruction, which ignores the upper halves of
// registers.
func (i instruction) legacy() bool {
	return strings.Contains(i.args, "%xmm") && !strings.HasPrefix(i.op, "v")
}

// panics matches calls that do not return.
var panics = regexp.MustCompile(`<runtime\.(panic|goPanic|gopanic)`)

// TestUpperHalvesAreCleared looks for SSE instructions that run while the upper halves of wide
// registers are in use. On some processors, each of them costs as much as hundreds of others.
// A profile on another processor does not show this. Go uses SSE for floating point and for copies
// of structs, so a function that uses wide registers must run VZEROUPPER before it returns.
func TestUpperHalvesAreCleared(t *testing.T) {
	// This must be objdump from binutils, because the one of Go does not know wide instructions.
	objdump, err := exec.LookPath("objdump")
	if err != nil {
		t.Skip("there is no objdump")
	}
	binary := filepath.Join(t.TempDir(), "kernel.test") // the running binary has no symbols
	if out, err := proctest.Command(t, "go", "test", "-c", "-vet", "off", "-o", binary, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	dump := proctest.Command(t, objdump, "-d", "-w", binary)
	out, err := dump.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := dump.Start(); err != nil {
		t.Fatal(err)
	}
	line := regexp.MustCompile(`^ *([0-9a-f]+):\t([0-9a-f]{2})[0-9a-f ]*\t(\S+) *(.*)$`)
	var name string
	var code []instruction
	wide := 0
	check := func() {
		if strings.HasPrefix(name, "github.com/eau2db/") && upperHalves(t, name, code) {
			wide++
			onlyAVX2(t, name, code)
		}
		code = code[:0]
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if text := lines.Text(); strings.HasSuffix(text, ">:") {
			check()
			name = text[strings.Index(text, "<")+1 : len(text)-2]
		} else if !strings.HasPrefix(name, "github.com/eau2db/") {
			continue
		} else if m := line.FindStringSubmatch(text); m != nil {
			address, err := strconv.ParseUint(m[1], 16, 64)
			if err != nil {
				t.Fatal(err)
			}
			code = append(code, instruction{address, m[3], m[4], m[2] == "62"})
		}
	}
	check()
	if err := dump.Wait(); err != nil {
		t.Fatal(err)
	}
	if wide < 10 {
		t.Errorf("only %d functions use wide registers: does this test still find them?", wide)
	}
}

// upperHalves follows all paths through a function, and reports whether it uses wide registers.
func upperHalves(t *testing.T, name string, code []instruction) (wide bool) {
	at := make(map[uint64]int, len(code))
	for i, in := range code {
		at[in.address] = i
		wide = wide || in.wide()
	}
	if !wide {
		return false
	}
	var cases []int // where the cases of switches begin: after a jump, and not the target of one
	aims := map[int]bool{}
	for _, in := range code {
		aims[target(at, in)] = true
	}
	for i := 1; i < len(code); i++ {
		if code[i-1].op == "jmp" && !aims[i] {
			cases = append(cases, i)
		}
	}
	type state struct {
		place int
		inUse bool
	}
	seen := map[state]bool{}
	told := map[int]bool{}
	todo := []state{{0, false}}
	for len(todo) > 0 {
		s := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		for ; s.place < len(code) && !seen[s]; s.place++ {
			seen[s] = true
			in := code[s.place]
			if panics.MatchString(in.args) || in.op == "ud2" {
				break
			}
			returns, calls := strings.HasPrefix(in.op, "ret"), strings.HasPrefix(in.op, "call")
			if s.inUse && (in.legacy() || returns || calls) && !told[s.place] {
				told[s.place] = true
				t.Errorf("%s: upper halves are in use at %x: %s %s", name, in.address, in.op, in.args)
			}
			if in.wide() {
				s.inUse = true
			} else if in.op == "vzeroupper" {
				s.inUse = false
			}
			if returns {
				break
			}
			if !strings.HasPrefix(in.op, "j") {
				continue
			}
			if strings.HasPrefix(in.args, "*") {
				for _, i := range cases {
					todo = append(todo, state{i, s.inUse})
				}
			} else if i := target(at, in); i >= 0 {
				todo = append(todo, state{i, s.inUse})
			}
			if in.op == "jmp" {
				break
			}
		}
	}
	return true
}

// target returns the index of the instruction to which a jump within the function leads, or -1.
func target(at map[uint64]int, in instruction) int {
	if strings.HasPrefix(in.op, "j") {
		aim, _, _ := strings.Cut(in.args, " ")
		if address, err := strconv.ParseUint(aim, 16, 64); err == nil {
			if i, ok := at[address]; ok {
				return i
			}
		}
	}
	return -1
}

// onlyAVX2 checks that the variants for AVX2, the first and then every second, need no more. A
// processor with AVX-512 would run them anyway.
func onlyAVX2(t *testing.T, name string, code []instruction) {
	variant := 0
	for _, in := range code {
		if variant%2 == 0 && (in.evex || strings.Contains(in.args, "%k")) {
			t.Errorf("%s: %s %s at %x needs AVX-512", name, in.op, in.args, in.address)
		}
		if strings.HasPrefix(in.op, "ret") {
			variant++
		}
	}
}
