//go:build !unix && !windows

package main

import "os"

// newTerminalEditor returns the plain editor, because the other one needs Unix or Windows.
func newTerminalEditor(in, out *os.File, _ bool, _ func(line []rune, pos int) completion) (lineEditor, error) {
	return newPlainEditor(in, out), nil
}
