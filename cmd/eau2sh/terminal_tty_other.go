//go:build !linux

package main

// muteTerminal does nothing on this system: typed text appears in the middle of the output.
func muteTerminal(int) (unmute func()) { return func() {} }

// wakeWriters does nothing on this system.
func wakeWriters(any) {}
