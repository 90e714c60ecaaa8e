package immutable

import (
	"hash/maphash"
	"iter"
	"strings"
)

// Map maps strings to values. The zero value is empty. Goroutines may share a Map that none of them
// changes; each may change a copy of its own.
type Map[V any] struct {
	root *node
	len  int
}

// node is not generic, since each package whose types reach a Map would compile it again.
type node struct {
	*item
	left, right *node
}

// item is the result of one call of Set.
type item struct {
	key      string
	priority uint64
	value    any
}

var seed = maphash.MakeSeed()

// isAbove reports whether a is nearer to the root than b in a tree with both.
func (a *item) isAbove(b *item) bool {
	return a.priority > b.priority || a.priority == b.priority && a.key < b.key
}

// Len returns the number of keys.
func (m Map[V]) Len() int { return m.len }

// Has reports whether m has a key.
func (m Map[V]) Has(key string) bool { return m.root.find(key) != nil }

// Get returns the value of a key, or the zero value.
func (m Map[V]) Get(key string) (value V) {
	if n := m.root.find(key); n != nil {
		value, _ = n.value.(V) // a nil interface has no type
	}
	return value
}

// Set sets the value of a key.
func (m *Map[V]) Set(key string, value V) {
	if !m.Has(key) {
		m.len++
	}
	m.root = m.root.with(&item{key, maphash.String(seed, key), value})
}

// Delete removes a key, if m has it.
func (m *Map[V]) Delete(key string) {
	if m.Has(key) {
		m.len--
		m.root = m.root.without(key)
	}
}

// All yields the keys and values, sorted by key. It does not see later changes.
func (m Map[V]) All() iter.Seq2[string, V] { return m.WithPrefix("") }

// WithPrefix is All for the keys with a prefix.
func (m Map[V]) WithPrefix(prefix string) iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		m.root.walk(prefix, func(key string, value any) bool {
			typed, _ := value.(V)
			return yield(key, typed)
		})
	}
}

// Diff yields, in order, the keys that only one of two maps has, or whose values come from
// different calls of Set. Its time depends on their number, and hardly on the size of the maps.
func (m Map[V]) Diff(other Map[V]) iter.Seq[string] {
	return func(yield func(string) bool) { diff(m.root, other.root, yield) }
}

func (n *node) find(key string) *node {
	for n != nil {
		switch strings.Compare(key, n.key) {
		case -1:
			n = n.left
		case 1:
			n = n.right
		default:
			return n
		}
	}
	return nil
}

func (n *node) with(it *item) *node {
	switch {
	case n == nil || it.isAbove(n.item):
		left, right := n.split(it.key)
		return &node{it, left, right}
	case it.key < n.key:
		return &node{n.item, n.left.with(it), n.right}
	case it.key > n.key:
		return &node{n.item, n.left, n.right.with(it)}
	}
	return &node{it, n.left, n.right}
}

// without returns the tree without a key, which it must have.
func (n *node) without(key string) *node {
	switch {
	case key < n.key:
		return &node{n.item, n.left.without(key), n.right}
	case key > n.key:
		return &node{n.item, n.left, n.right.without(key)}
	}
	return join(n.left, n.right)
}

// split returns the trees of the keys before and after a key that n lacks.
func (n *node) split(key string) (left, right *node) {
	if n == nil {
		return nil, nil
	}
	if n.key < key {
		left, right = n.right.split(key)
		return &node{n.item, n.left, left}, right
	}
	left, right = n.left.split(key)
	return left, &node{n.item, right, n.right}
}

// join undoes split.
func join(left, right *node) *node {
	switch {
	case left == nil:
		return right
	case right == nil:
		return left
	case left.isAbove(right.item):
		return &node{left.item, left.left, join(left.right, right)}
	}
	return &node{right.item, join(left, right.left), right.right}
}

func (n *node) walk(prefix string, yield func(string, any) bool) bool {
	switch {
	case n == nil:
		return true
	case strings.HasPrefix(n.key, prefix):
		return n.left.walk(prefix, yield) && yield(n.key, n.value) && n.right.walk(prefix, yield)
	case n.key < prefix:
		return n.right.walk(prefix, yield)
	}
	return n.left.walk(prefix, yield)
}

func diff(a, b *node, yield func(string) bool) bool {
	if a == b {
		return true
	}
	if a == nil || b != nil && b.isAbove(a.item) {
		a, b = b, a
	}
	if b == nil || b.key != a.key { // b lacks a's key, which would be at its root
		left, right := b.split(a.key)
		b = &node{nil, left, right}
	}
	if !diff(a.left, b.left, yield) {
		return false
	}
	return (a.item == b.item || yield(a.key)) && diff(a.right, b.right, yield)
}
