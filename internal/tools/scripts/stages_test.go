//go:build unix

package scripts

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// fakeMake records its target, and fails for those in $FAIL. The one in $EDIT changes the tree.
const fakeMake = `echo $2 >>bin/made
[ $2 != "$EDIT" ] || touch edited
case " $FAIL " in *" $2 "*) exit 1 ;; esac`

// tree is a repository in which stages.sh runs fake stages.
type tree struct {
	*testing.T
	dir string
}

func newTree(t *testing.T) tree {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git")
	}
	script, err := os.ReadFile("stages.sh")
	if err != nil {
		t.Fatal(err)
	}
	r := tree{t, t.TempDir()}
	for name, text := range map[string]string{"stages.sh": string(script), "make": fakeMake, ".gitignore": "bin"} {
		if err := os.WriteFile(filepath.Join(r.dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	r.must("git init -q")
	r.commit()
	return r
}

func (t tree) shell(command string) (string, error) {
	sh := exec.CommandContext(t.Context(), "sh", "-c", command)
	sh.Dir = t.dir
	sh.Env = []string{"PATH=" + os.Getenv("PATH"), "MAKE=sh make", "COMPILER=c", "EMULATOR=e", "BROWSER_TOOLS=b", "WINE_TOOLS=w"}
	out, err := sh.CombinedOutput()
	return string(out), err
}

func (t tree) must(command string) string {
	t.Helper()
	out, err := t.shell(command)
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return out
}

func (t tree) commit() {
	t.must("git add . && git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m next")
}

// made runs a command, and returns the sorted targets that it has made.
func (t tree) made(command string) []string {
	t.Helper()
	t.must("mkdir -p bin && : >bin/made && " + command)
	return strings.Fields(t.must("sort bin/made"))
}

func (t tree) wantMade(command string, want ...string) {
	t.Helper()
	if got := t.made(command); !slices.Equal(got, want) {
		t.Errorf("%s makes %v, want %v", command, got, want)
	}
}

const long = "sh stages.sh long"

func TestLongGoesOnAfterFailuresAndRepeatsOnlyThose(t *testing.T) {
	r := newTree(t)
	out, err := r.shell("FAIL='chaos race' EMULATOR= WINE_TOOLS= " + long)
	if err == nil || !strings.HasSuffix(out, "== FAILED: chaos race\n") {
		t.Errorf("the error is %v after\n%s", err, out)
	}
	r.wantMade(long, "arm-long", "chaos", "race", "wine")
	r.wantMade(long)
}

func TestLongResumesOnlyTheSameCleanCommitAndSettings(t *testing.T) {
	r := newTree(t)
	all := slices.Compact(r.made(long))
	r.wantMade("SEEDS=1 "+long, all...)
	r.wantMade("touch new && "+long, all...)
	r.commit()
	r.wantMade("EDIT=chaos "+long, all...)
	if again := r.made("rm edited && " + long); !slices.Contains(again, "race") {
		t.Errorf("a stage counts although it ran on a changed tree; only %v run again", again)
	}
}

func TestCheckAlwaysRunsEachStageOnce(t *testing.T) {
	r := newTree(t)
	for range 2 {
		r.wantMade("sh stages.sh check", "arm", "arm-packages", "fuzz", "history", "lint",
			"race-packages", "race-short", "test-slow", "vet-modules", "web")
	}
}
