package proctest

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
)

// asChild is the environment variable that makes the test binary hang, or fail.
const asChild = "PROCTEST_CHILD"

func TestMain(m *testing.M) {
	switch os.Getenv(asChild) {
	case "hang":
		hangForEver()
	case "fail":
		fmt.Fprintln(os.Stderr, "last words")
		os.Exit(3)
	}
	goleak.VerifyTestMain(m)
}

func hangForEver() {
	fmt.Println("last words")
	time.Sleep(time.Hour)
}

// failures counts the errors of a test instead of failing it.
type failures struct {
	*testing.T
	n int
}

func (f *failures) Errorf(string, ...any) { f.n++ }

func TestDeadlineReportsOutputAndGoroutines(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("descendants are found only on Linux")
	}
	for name, c := range map[string]struct {
		life, script, want string
		log                bool
	}{
		"hangs":             {"hang", `exec "$0"`, "hangForEver", false},
		"hangs in a script": {"hang", `"$0"; true`, "hangForEver", false},
		"hangs with a log":  {"hang", `exec "$0"`, "hangForEver", true},
		"has failed":        {"fail", `exec "$0"`, "had ended with exit status 3", false},
	} {
		t.Run(name, func(t *testing.T) {
			f := &failures{T: t}
			var report strings.Builder
			cmd := Command(f, "sh", "-c", c.script, os.Args[0])
			cmd.Env, cmd.reports, cmd.Limit = append(os.Environ(), asChild+"="+c.life), &report, time.Hour
			if c.log {
				log, err := os.Create(filepath.Join(t.TempDir(), "log"))
				if err != nil {
					t.Fatal(err)
				}
				defer log.Close()
				cmd.Stderr = log
			}
			out, err := cmd.StdoutPipe()
			if err == nil {
				err = cmd.Start()
			}
			if err != nil {
				t.Fatal(err)
			}
			if _, err := bufio.NewReader(out).ReadString('\n'); err == io.EOF {
				_ = cmd.Wait()
			}
			cmd.cancel() // the process is where it stays, so its time can be over
			cmd.Limit = time.Nanosecond
			cmd.Watch()
			if cmd.Wait() == nil {
				t.Error("the process succeeds")
			}
			cmd.expired.Wait()
			if got := report.String(); f.n != 1 || !strings.Contains(got, "last words") || !strings.Contains(got, c.want) {
				t.Errorf("%d errors, and the report\n%s", f.n, got)
			}
		})
	}
}
