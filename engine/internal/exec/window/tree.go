package window

import "math/bits"

// rankSet is a multiset of the numbers from 0 up to some n, as a Fenwick tree of length n+1.
type rankSet []int32

// change adds (1) or removes (-1) a number.
func (t rankSet) change(rank, by int32) {
	for at := int(rank) + 1; at < len(t); at += at & -at {
		t[at] += by
	}
}

// below returns how many numbers of the set are less than rank.
func (t rankSet) below(rank int32) (n int64) {
	for at := rank; at > 0; at -= at & -at {
		n += int64(t[at])
	}
	return n
}

// nth returns the number that has k others of the set before it.
func (t rankSet) nth(k int) (rank int) {
	for step := 1 << bits.Len(uint(len(t)/2)); step > 0; step /= 2 {
		if rank+step < len(t) {
			n := int(t[rank+step])
			passed := (n - k - 1) >> 63 // a branch would often be mispredicted
			rank += step & passed
			k -= n & passed
		}
	}
	return rank
}

// tree is a segment tree: it has the combination of its leaves, in any order, while these change.
type tree[T comparable] struct {
	nodes []T // node i combines 2i and 2i+1; the second half has the leaves
	plus  func(a, b T) T
}

func newTree[T comparable](leaves int, plus func(a, b T) T) tree[T] {
	return tree[T]{make([]T, 2*leaves), plus}
}

func (t *tree[T]) set(leaf int32, x T) {
	for at := len(t.nodes)/2 + int(leaf); at > 0 && t.nodes[at] != x; at /= 2 {
		t.nodes[at] = x
		x = t.plus(x, t.nodes[at^1])
	}
}

func (t *tree[T]) root() T { return t.nodes[1] }
