//go:build !unix

package main

import "syscall"

// ownProcessGroup is not needed where the system starts the browser.
func ownProcessGroup() *syscall.SysProcAttr { return nil }
