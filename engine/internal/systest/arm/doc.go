// Package arm inspects what eau2 compiles to for arm64. It has only tests, which run on any
// processor, and only with the flag -arm, since they compile much:
//
//	go test ./engine/internal/systest/arm -v -arm -run Instructions    # needs qemu-aarch64
//	go test ./engine/internal/systest/arm -arm -run Fused
//
// The first counts the instructions of each kernel and of its plain loop. The second finds the
// products that the compiler has fused with a sum, which round otherwise than on amd64.
//
// No time was measured, and nothing ran on an ARM processor. A vector instruction can cost more
// than a scalar one, so the ratios are not speedups. A NEON kernel may take a third of the
// instructions of its plain loop, with two exceptions:
//
//   - SumFloat takes 0.37. It needs seven additions for each value, and a register has two values.
//   - ValidUTF8 takes 0.76 on ASCII, where the plain loop already tests whole words.
//
// Member, Log, Exp and Snappy have no NEON form. Arithmetic, sums and SQRT round as on amd64.
// Logarithms, powers, trigonometric functions and GAMMA come from package math, whose results on
// arm64 differed by up to three units in the last place for the arguments 0.01, 0.02, … 20.
package arm
