// Package arm inspects what eau2 compiles to for arm64. It has only tests, which run on any
// processor, and only with the flag -arm, since they compile much:
//
//	go test ./internal/tools/systest/arm -v -arm -run Instructions    # needs qemu-aarch64
//	go test ./internal/tools/systest/arm -arm -run Fused
//
// The first counts the instructions of each kernel and of its plain loop. The second finds the
// products that the compiler has fused with a sum, which round otherwise than on amd64.
package arm
