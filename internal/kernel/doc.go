// Package kernel has the vectorized inner loops on values and strings: conversions, arithmetic,
// logarithms, sums, extremes, filters, the first pass over SoR and CSV, and number parsing.
//
// A function passes whole blocks of 64 values to assembly: on amd64 in AVX-512 or AVX2 as the
// processor allows, and on arm64 in NEON. Its plain loop does the rest. On other processors, with
// the build tag purego or with GODEBUG=cpu.avx2=off, it does all; GODEBUG=cpu.avx512f=off leaves
// AVX2. The tests compare them. The assembly is the output of the programs in gen and gen/neon.
//
// Assembly checks no bounds, so every function cuts its slices to the lengths that it needs first.
// Go cannot preempt a goroutine in assembly, so a call gets at most a chunk of values. MinMax,
// SumFloat and Between, which also serve whole groups, make several calls.
//
// Kernels clear the upper halves of wide registers before they return, which a test checks.
// Otherwise loading a file takes twice as long on some Intel processors.
package kernel

//go:generate go run -C gen .
//go:generate go run -C gen ./neon
