package check

import (
	"net"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/nodetest"
)

// TestTeamGuideDoesWhatItSays follows team.md. Its machines are three addresses of loopback, which
// share one folder.
func TestTeamGuideDoesWhatItSays(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("loopback may have only one address here")
	}
	for _, program := range []string{"openssl", "psql"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	replacements := []string{"10.0.0.", "127.0.0."}
	for _, port := range []string{"3282", "3283", "5432"} {
		_, free, _ := net.SplitHostPort(nodetest.FreeAddress(t))
		replacements = append(replacements, ":"+port, ":"+free)
	}
	x := newTerminal(t, folderWithSales(t))
	x.mine, x.theirs = strings.NewReplacer(replacements...), strings.NewReplacer()
	_, all := blocks(t, "team.md")
	for _, b := range all {
		x.steps = append(x.steps, commands(b)...)
	}
	if len(x.steps) == 0 {
		t.Fatal("there are no commands in this page")
	}
	x.typeIn()
}
