// Package stringhash is the hash table that numbers distinct strings, for dictionaries, joins,
// groups and DISTINCT.
//
// A slot is one word: the upper half of a hash, and the number of a string plus 1. The caller keeps
// the strings, in the form that suits it, and compares those whose hashes are equal. So a table has
// no pointers, and grows without a look at its strings.
//
// Any number of goroutines may read the slots while others fill them. A caller writes a string
// before its slot, and keeps at least an eighth of the slots free.
//
// A large table is faster in batches, with a loop for each step, because the cache misses of many
// strings then overlap:
//
//	for i, s := range strs {
//		b.Hashes[i] = stringhash.Of(s)
//	}
//	slots.ProbeAll(&b, len(strs))
//	// Prefetch the strings of b.Found, then compare them, then add the others from b.At on.
package stringhash
