//go:build !unix && !windows

package vfs

import "os"

func openFile(name string, flag int, mode os.FileMode) (*os.File, error) {
	return os.OpenFile(name, flag, mode)
}

func visible(names []string) []string { return names }

func recoverNames(string) error { return nil }
