package arm

import (
	"debug/elf"
	"debug/gosym"
	"encoding/binary"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// mayFuse matches the files whose floats are only estimates of one node, or are drawn by the shell.
var mayFuse = regexp.MustCompile(`^(cmd/|engine/internal/(distribute/fragment/planner|plan/optimize/(estimate|eager|rule_eager)_))`)

// intended matches the lines that are meant to fuse.
var intended = regexp.MustCompile(`math\.FMA\(|// may fuse`)

// Go may fuse x*y + z, also across statements and inlined calls, and does so on arm64. A conversion
// forbids it: float64(x*y) + z.
func TestNoProductIsFusedWithASum(t *testing.T) {
	f, err := elf.Open(compile(t, "cmd/eau2sh", "build"))
	check(t, err)
	defer f.Close()
	text := f.Section(".text")
	code, err := text.Data()
	check(t, err)
	lines, err := f.Section(".gopclntab").Data()
	check(t, err)
	table, err := gosym.NewTable(nil, gosym.NewLineTable(lines, text.Addr))
	check(t, err)

	fused, explicit := map[string]bool{}, 0
	for at := 0; at+4 <= len(code); at += 4 {
		if binary.LittleEndian.Uint32(code[at:])>>24 != 0x1f { // FMADD, FMSUB, FNMADD or FNMSUB
			continue
		}
		path, line, function := table.PCToLine(text.Addr + uint64(at))
		path, ours := strings.CutPrefix(path, module)
		if !ours || mayFuse.MatchString(path) {
			continue
		}
		source, err := os.ReadFile(filepath.Join(root, path))
		check(t, err)
		if intended.MatchString(strings.Split(string(source), "\n")[line-1]) {
			explicit++
		} else {
			fused[fmt.Sprintf("%s:%d, in %s", path, line, strings.TrimPrefix(function.Name, module))] = true
		}
	}
	if explicit == 0 {
		t.Error("not even the calls of math.FMA were found")
	}
	for _, place := range slices.Sorted(maps.Keys(fused)) {
		t.Errorf("%s: convert the product with float64()", place)
	}
}
