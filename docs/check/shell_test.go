package check

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/internal/tools/proctest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestCommandsInPagesDoWhatTheySay types the commands of the pages into a shell, in a copy of the
// tree. The pages share one copy, so that its packages are compiled once.
func TestCommandsInPagesDoWhatTheySay(t *testing.T) {
	t.Parallel()
	tree := filepath.Join(t.TempDir(), "eau2")
	copyTree(t, "..", tree)
	copyShell(t, filepath.Join(tree, "bin"))
	for _, page := range []string{
		"../README.md", "getting-started.md", "shell.md", "attach.md", "backup.md", "embedding.md",
		"examples/wordcount/README.md", "examples/kmeans/README.md",
	} {
		t.Run(filepath.Base(page), func(t *testing.T) {
			_, all := blocks(t, page)
			var steps []step
			for _, b := range all {
				switch {
				case b.lang == "sh" && !startsNode.MatchString(b.text): // see TestNodesOfTheReadme
					steps = append(steps, commands(b)...)
				case b.lang == "go" && strings.HasPrefix(b.text, "package main\n"):
					steps = append(steps, step{line: b.line, command: "cat >main.go <<'END'\n" + b.text + "END"})
				}
			}
			if len(steps) == 0 {
				t.Fatal("there are no commands in this page")
			}
			if testing.Short() {
				steps = inWorkspace(steps)
			}
			typeIn(t, tree, steps)
		})
	}
}

// inWorkspace lets a module beside the tree use the packages that are compiled already. Go compiles
// eau2 again for a module that requires it, but not in a workspace with both. Before that,
// `go list` checks that the module has all that it needs.
func inWorkspace(steps []step) (changed []step) {
	for _, s := range steps {
		if s.command == "go run ." {
			changed = append(changed, step{line: s.line, command: "go list -deps . && go work init . ../eau2"})
		}
		changed = append(changed, s)
	}
	return changed
}

// A step is a command with the output the page shows, which may be none.
type step struct {
	line            int
	command, output string
}

// commands reads the lines of a block that start with "$ ", each with what follows up to the next.
func commands(b block) (steps []step) {
	number := b.line
	for line := range strings.Lines(b.text) {
		if command, ok := strings.CutPrefix(line, "$ "); ok {
			steps = append(steps, step{line: number, command: strings.TrimSuffix(command, "\n")})
		} else if more, ok := strings.CutPrefix(line, "> "); ok && len(steps) > 0 && steps[len(steps)-1].output == "" {
			steps[len(steps)-1].command += "\n" + strings.TrimSuffix(more, "\n")
		} else if len(steps) > 0 {
			steps[len(steps)-1].output += line
		}
		number++
	}
	return steps
}

// slow are the commands that would run this test again, or for minutes: only their recipe is looked
// up.
var slow = regexp.MustCompile(`^make (test|check|bench|fuzz|cover)\b`)

// typeIn runs the steps in one shell and compares their outputs.
func typeIn(t *testing.T, dir string, steps []step) {
	t.Helper()
	const end = "\x1e"
	var script strings.Builder
	for _, s := range steps {
		command := s.command
		if slow.MatchString(command) {
			command = "make -n" + strings.TrimPrefix(command, "make")
		}
		fmt.Fprintf(&script, "%s\nprintf '%s%%d%s' $?\n", command, end, end)
	}
	path := filepath.Join(t.TempDir(), "steps.sh")
	if err := os.WriteFile(path, []byte(script.String()), 0o666); err != nil {
		t.Fatal(err)
	}
	shell := proctest.Command(t, "sh", path)
	shell.Dir = dir
	shell.Env = append(environment(t), "SAMPLE_FOLDER="+testsize.Of(dir, dir, ""))
	var out bytes.Buffer
	shell.Stdout, shell.Stderr = &out, &out
	if err := shell.Run(); err != nil {
		t.Errorf("sh: %v", err)
	}
	parts := strings.Split(out.String(), end) // output, status, output, status, …
	for i, s := range steps {
		if 2*i+1 >= len(parts) {
			t.Fatalf("line %d: %s: the shell ended before it:\n%s", s.line, s.command, &out)
		}
		output, status := parts[2*i], parts[2*i+1]
		if s.output == "" {
			if status != "0" {
				t.Errorf("line %d: %s: exit code %s:\n%s", s.line, s.command, status, output)
			}
		} else if !pattern(s.output).MatchString(output) {
			t.Errorf("line %d: %s: exit code %s: %v", s.line, s.command, status, difference(s.output, output))
		}
	}
}

// pattern matches a page's output: "…" is any text in its line, and any lines where it stands
// alone.
func pattern(output string) *regexp.Regexp {
	var p strings.Builder
	for line := range strings.Lines(output) {
		if strings.TrimSpace(line) == "…" {
			p.WriteString(`(?:.*\n)*`)
			continue
		}
		for i, part := range strings.Split(strings.TrimRight(line, " \n"), "…") {
			if i > 0 {
				p.WriteString(`.*`)
			}
			p.WriteString(regexp.QuoteMeta(part))
		}
		p.WriteString(` *\n`)
	}
	return regexp.MustCompile(`^` + p.String() + `$`)
}

// shellFolder is where builtShell lies until the tests end.
var shellFolder string

// builtShell builds eau2sh once for all tests, and returns its path. It has the flags of
// `make build` outside a repository.
var builtShell = sync.OnceValues(func() (program string, err error) {
	shellFolder, err = os.MkdirTemp("", "eau2-docs-")
	if err != nil {
		return "", err
	}
	return proctest.Build(shellFolder, "github.com/eau2db/eau2/cmd/eau2sh",
		"-buildvcs=false", "-ldflags=-w -X main.version=dev")
})

// copyShell copies eau2sh into dir, where `make build` finds it up to date and need not link it.
func copyShell(t *testing.T, dir string) {
	t.Helper()
	if _, err := builtShell(); err != nil {
		t.Fatal(err)
	}
	copyTree(t, shellFolder, dir)
}

// buildShell puts eau2sh into dir, and returns its path.
func buildShell(t *testing.T, dir string) string {
	t.Helper()
	built, err := builtShell()
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(dir, "eau2sh")
	if err := errors.Join(os.MkdirAll(dir, 0o777), os.Symlink(built, program)); err != nil {
		t.Fatal(err)
	}
	return program
}

// environment returns the environment of a user without settings of eau2 and with an empty home. Go
// keeps its caches and settings, so that commands use the packages that `go test` has compiled.
func environment(t *testing.T) []string {
	t.Helper()
	env := []string{"HOME=" + t.TempDir(), "LC_ALL=C.UTF-8"}
	names := []string{"GOPATH", "GOMODCACHE", "GOCACHE", "GOENV"}
	values, err := proctest.Command(t, "go", append([]string{"env"}, names...)...).Output()
	if err != nil {
		t.Fatalf("go env: %v", err)
	}
	for i, value := range strings.Split(string(values), "\n")[:len(names)] {
		env = append(env, names[i]+"="+value)
	}
	for _, v := range os.Environ() {
		name, _, _ := strings.Cut(v, "=")
		switch name {
		case "HOME", "LC_ALL", "GOPATH", "GOMODCACHE", "GOCACHE", "GOENV", "MAKEFLAGS", "MAKELEVEL", "MFLAGS":
		default:
			env = append(env, v)
		}
	}
	return env
}

// copyTree copies the files of the tree, without what is made from them.
func copyTree(t *testing.T, from, to string) {
	t.Helper()
	err := filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		switch name {
		case ".git", "bin", "dist", "sample", filepath.Join("engine", "internal", "bench", "data"):
			if entry.IsDir() {
				return filepath.SkipDir
			}
			return nil
		}
		target := filepath.Join(to, name)
		if entry.IsDir() {
			return os.MkdirAll(target, 0o777)
		}
		if !entry.Type().IsRegular() {
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(target, text, 0o777)
	})
	if err != nil {
		t.Fatal(err)
	}
}
