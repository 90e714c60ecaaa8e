//go:build !linux

package column

// MakeHuge returns n zeros.
func MakeHuge[T any](n int) []T { return make([]T, n) }

func makeHuge[T any](n, _ int) []T { return make([]T, n) }
