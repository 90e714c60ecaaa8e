package main

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestCommandsRunInTheShellOfTheSystem(t *testing.T) {
	t.Chdir(t.TempDir())
	show, filter := "cat", "grep"
	if runtime.GOOS == "windows" {
		show, filter = "type", "find"
	}
	var c trial
	code := c.run(t, "-e", `.shell echo one> "a file"`, "-e", ".shell "+show+` "a file"`,
		"-e", ".pipe "+filter+` "42"`, "-e", "SELECT 42")
	if got := c.stdout.String(); code != 0 || !strings.HasPrefix(got, "one") || !strings.Contains(got, "42") {
		t.Errorf("exit code %d after %q and %q", code, got, c.stderr.String())
	}
	if code := c.run(t, "-e", ".shell exit 3"); code == 0 {
		t.Error("a command that fails is no error")
	}
}

func TestAnEditorMayHaveArgumentsAndSaveAsNotepadDoes(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "saved text", "\ufeffSELECT\r\n1;\r\n")
	editor := `cp "saved text"`
	if runtime.GOOS == "windows" {
		editor = `copy /b /y "saved text"`
	}
	sh := &shell{env: environment{getenv: func(name string) string { return map[string]string{"EDITOR": editor}[name] }}}
	if got, err := sh.editText("SELECT 2"); got != "SELECT\n1;\n" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestTheHomeDirectoryMayBeThatOfWindows(t *testing.T) {
	home := t.TempDir()
	t.Chdir(t.TempDir())
	write(t, filepath.Join(home, initFile), ".print from the init file\r\n")
	var out strings.Builder
	env := environment{stdin: strings.NewReader(""), stdout: &out, stderr: &out}
	env.getenv = func(name string) string { return map[string]string{"USERPROFILE": home}[name] }
	code := run([]string{"-e", ".cd", "-e", ".read " + filepath.Join("~", initFile)}, env, openEngine)
	if code != 0 || out.String() != strings.Repeat("from the init file\n", 2) {
		t.Errorf("exit code %d after %q", code, out.String())
	}
	if _, err := os.Stat(initFile); err != nil {
		t.Errorf("after .cd: %v", err)
	}
	if got := historyPath(env.getenv); filepath.Dir(got) != home {
		t.Errorf("the history is in %q", got)
	}
}
