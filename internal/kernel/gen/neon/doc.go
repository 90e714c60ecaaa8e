// Neon writes the assembly of package kernel for arm64, with the instructions of ARMv8.0 only.
// `go generate ./internal/kernel` runs it. The functions have the contracts of those for amd64.
//
// Go's assembler lacks most vector arithmetic, so instructions.go encodes it, and writes each
// instruction in ARM's syntax beside its word. A call takes the bytes of a lane, the destination
// and the sources. It works on a group of registers, and a single source serves the whole group:
//
//	x := vectors(4)
//	load(x, src)                 // 64 bytes; src moves past them
//	add(4, x, x, constant(4, 1)) // four instructions on lanes of 32 bits
//
// Loads, stores and scalar instructions are in Go's syntax, with the destination last.
package main
