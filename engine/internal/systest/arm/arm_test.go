package arm

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"
)

const (
	module = "github.com/eau2db/eau2/"
	root   = "../../../.."
)

var enabled = flag.Bool("arm", false, "compile for arm64, and inspect the result")

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// compile runs a go command that links a package for arm64, and returns the path of the program.
func compile(t *testing.T, pkg string, command ...string) string {
	t.Helper()
	if !*enabled {
		t.Skip("needs -arm")
	}
	program := filepath.Join(t.TempDir(), "program")
	cmd := exec.CommandContext(t.Context(), "go", append(command, "-trimpath", "-o", program, module+pkg)...)
	cmd.Env = append(os.Environ(), "GOOS=linux", "GOARCH=arm64")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return program
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
