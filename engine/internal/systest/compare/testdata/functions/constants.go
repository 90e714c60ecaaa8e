package main

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine"
)

// with is the argument of a function of a row and a constant.
type with[T any] struct {
	I        int
	Constant T
}

type point struct{ X, Y float64 }

// constant returns the input that sums f over the rows of t.
func constant[T any](name string, value T, f func(i int, value T) int) input {
	engine.RegisterFunc(name, func(a with[T]) (int, error) { return f(a.I, a.Constant), nil })
	return input{func() int64 { return ask("SELECT sum("+name+"(i, ?)) FROM t", value) }, cpuTime}
}

func constantInputs() map[string]input {
	numbers, words := []int{5, 3, 9, 1, 7}, map[string]int{"": 1, "a": 2, "aa": 3}
	return map[string]input{
		"read-structs": constant("read_structs", []point{{1, 2}, {3, 4}, {5, 6}}, func(i int, all []point) int {
			return int(all[i%len(all)].Y)
		}),
		"read-map": constant("read_map", words, func(i int, m map[string]int) int {
			return m[strings.Repeat("a", i%4)]
		}),
		"read-string": constant("read_string", strings.Repeat("abc", 3000), func(i int, s string) int {
			return int(s[i])
		}),
		"change-order": constant("change_order", numbers, func(i int, all []int) int {
			slices.Reverse(all[i%3:])
			return all[1]
		}),
		"change-length": constant("change_length", numbers, func(i int, all []int) int {
			return slices.Max(append(all, i%20))
		}),
		"change-map-late": constant("change_map", words, func(i int, m map[string]int) int {
			if i > 3000 {
				m["a"] += i
			}
			return m["a"]
		}),
	}
}
