// Gen writes the assembly of package kernel for amd64, with avo. `go generate ./internal/kernel`
// runs it. It is a module of its own, so that programs that embed eau2 do not depend on avo.
//
// Each loop is written once, for both widths of registers. A function of the output has all
// variants of a loop, and its first argument chooses one.
package main
