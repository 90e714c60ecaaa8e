package proctest

import (
	"flag"
	"testing"
)

// Programs are the files of eau2sh for a test that needs earlier releases.
type Programs struct {
	Releases []string // in the order of their flags
	current  string
}

// ProgramFlags defines the flags -from and -program, which fill the result.
func ProgramFlags() *Programs {
	p := new(Programs)
	flag.StringVar(&p.current, "program", "", "the eau2sh under test; the default is to build it")
	flag.Func("from", "the `program` of an earlier release; may be repeated", func(program string) error {
		p.Releases = append(p.Releases, program)
		return nil
	})
	return p
}

// Current returns the program under test. Without releases it skips the test, and names the target
// of the Makefile that builds them.
func (p *Programs) Current(t testing.TB, target string) string {
	t.Helper()
	if p.Releases == nil {
		t.Skip("it needs the programs of earlier releases: run make " + target)
	}
	if p.current != "" {
		return p.current
	}
	program, err := Build(t.TempDir(), "github.com/eau2db/eau2/cmd/eau2sh")
	if err != nil {
		t.Fatal(err)
	}
	return program
}
