package check

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/proctest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestEngineLinksKnownModules makes a new dependency of embedding programs a decision. Measure it
// as contributing.md says before you add it here.
func TestEngineLinksKnownModules(t *testing.T) {
	known := regexp.MustCompile(`^(github\.com/(eau2db/eau2|apache/arrow-go/v18|goccy/go-json|google/flatbuffers|` +
		`RoaringBitmap/roaring/v2|bits-and-blooms/bitset|aperturerobotics/go-brotli-decoder|klauspost/(compress|cpuid/v2)|` +
		`pierrec/lz4/v4|mattn/go-runewidth|clipperhouse/uax29/v2|xwb1989/sqlparser|zeebo/xxh3)|golang\.org/x/(exp|sync|sys|text))$`)
	paths := goList(t, "{{with .Module}}{{.Path}}{{end}}", "-deps", "../engine")
	for _, path := range slices.Compact(slices.Sorted(slices.Values(paths))) {
		if !known.MatchString(path) {
			t.Errorf("engine links %s", path)
		}
	}
}

// TestTheLinkerDropsDeadCode fails if any code calls methods by their names, as templates do. The
// linker then keeps all exported methods, which are 10 MB.
func TestTheLinkerDropsDeadCode(t *testing.T) {
	if testing.Short() || testsize.Race {
		t.Skip("it links the shell once more")
	}
	const maxSize = 64_000_000
	program := filepath.Join(t.TempDir(), "eau2sh")
	build := proctest.Command(t, "go", "build", "-tags=grpcnotrace,arrow_json_stdlib", "-ldflags=-s -w -dumpdep",
		"-o", program, "../cmd/eau2sh")
	graph, err := build.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %.2000s", err, graph)
	}
	for line := range bytes.Lines(graph) {
		if bytes.Contains(line, []byte("<ReflectMethod>")) {
			t.Fatalf("this calls methods by reflection: %s", line)
		}
	}
	if info, err := os.Stat(program); err != nil || info.Size() > maxSize {
		t.Errorf("the stripped shell must have at most %d bytes: %+v, %v", maxSize, info, err)
	}
}

// TestSourcesAvoidKnownWeight looks for lines that make every program larger or slower to start.
func TestSourcesAvoidKnownWeight(t *testing.T) {
	const sources = `{{range .GoFiles}}{{if $.Module}}{{if $.Module.Main}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}{{end}}`
	for _, rule := range []struct{ below, pattern, advice string }{
		{"../engine", `\bipc\.New(File)?Writer\w*\(|\barray\.New(Record|Struct|List|Dictionary)?Builder\(`,
			"links 1.2 MB of arrow-go: use internal/files/arrowipc or array.NewData"},
		{"../engine", `\.MethodByName\(|"(text|html)/template"`, "makes the linker retain all exported methods"},
		{"../cmd/eau2sh", `(?m)^(var |\t)\w+ += regexp\.MustCompile\(`, "runs at every start: use match.Regexp"},
	} {
		pattern := regexp.MustCompile(rule.pattern)
		for _, file := range goList(t, sources, "-deps", rule.below) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if found := pattern.Find(text); found != nil {
				t.Errorf("%s: %s %s", file, strings.TrimSpace(string(found)), rule.advice)
			}
		}
	}
}
