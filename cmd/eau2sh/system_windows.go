package main

import (
	"cmp"
	"os"
	"os/exec"
	"syscall"
)

const defaultEditor = "notepad"

// systemCommand returns a line of the system's shell as a command.
func systemCommand(line string) *exec.Cmd {
	c := exec.Command(cmp.Or(os.Getenv("COMSPEC"), "cmd.exe"))
	// Unlike other programs, cmd.exe knows no escaped quotes. With /s it drops only the outer two.
	c.SysProcAttr = &syscall.SysProcAttr{CmdLine: syscall.EscapeArg(c.Path) + ` /d /s /c "` + line + `"`}
	return c
}

// editorCommand returns the command that edits a file. The editor may have arguments, or be a path
// with spaces.
func editorCommand(editor, path string) *exec.Cmd {
	if info, err := os.Stat(editor); err == nil && !info.IsDir() {
		editor = `"` + editor + `"`
	}
	return systemCommand(editor + ` "` + path + `"`)
}

// obeysEscapes is canMove for a value of TERM other than dumb. A console needs no TERM.
func obeysEscapes(string) bool { return consoleObeysEscapes() }

// canEdit reports whether the terminal suits the line editor, as all consoles do.
func canEdit(getenv func(string) string) bool { return getenv("TERM") != "dumb" }
