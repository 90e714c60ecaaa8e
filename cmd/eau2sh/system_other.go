//go:build !windows

package main

import "os/exec"

const defaultEditor = "vi"

// systemCommand returns a line of the system's shell as a command.
func systemCommand(line string) *exec.Cmd { return exec.Command("sh", "-c", line) }

// editorCommand returns the command that edits a file. The editor may have arguments.
func editorCommand(editor, path string) *exec.Cmd {
	return exec.Command("sh", "-c", editor+` "$1"`, editor, path)
}

// enableEscapes is only needed on Windows.
func enableEscapes() {}

// obeysEscapes is canMove for a value of TERM other than dumb.
func obeysEscapes(term string) bool { return term != "" }

// canEdit reports whether the terminal suits the line editor.
func canEdit(getenv func(string) string) bool { return canMove(getenv) }
