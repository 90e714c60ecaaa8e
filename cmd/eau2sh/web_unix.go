//go:build unix

package main

import "syscall"

// ownProcessGroup spares a process the Ctrl-C that ends the shell.
func ownProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
