// Package key encodes the keys of rows as small integers, for operators that compare keys for
// equality: GROUP BY and joins.
//
// An [Operand] reads an expression from batches in the form in which a chunk has its values. Every
// value becomes a code: the code in a dictionary, the offset from the smallest value, the bits of a
// FLOAT, or the id of an interned string. If a key can be NULL, NULL has the code 0. A [Component]
// says how this is done for one key, and a [Layout] how the codes of a row form its key. There are
// two forms:
//
//   - dense: the key is an index into an array with a slot for every possible key (perfect
//     hashing);
//   - packed: the codes lie side by side in one or more words, for a hash table.
//
// An [Encoder] computes the keys of a batch. Two rows have the same key if, and only if, their
// values are equal. A row is out of range if one of its values has no code.
//
// # Strings
//
// The codes of the first dictionary are ids as they are. All other strings are interned in one hash
// table that the workers share, a batch at a time and without a lock for each string. The strings
// of the first dictionary enter it only when another string appears. Of any other dictionary, only
// the entries that rows have are looked up, each once. Few rows of a large dictionary are treated
// as plain strings, so that they cost nothing for its other entries.
//
// The table (package stringhash) has no pointers, and neither have the references to its strings
// (intern_text.go). When it grows, the workers that need it move its slots (intern_grow.go).
//
// UUIDs are interned as their 16 bytes. If the first batch of [NewComponent] has these bytes, they
// are mostly not interned at all, but are two words of a packed key (uuid_words.go).
//
// Once a join has looked up many strings in vain, a sieve rules out most others (sieve.go).
//
// # Ranges
//
// Codes are small if the ranges of the values are known. An operator that must encode the first row
// at once calls [NewComponent], which uses statistics and the first batch, and may guess. It needs
// a second layout for out-of-range rows, the one from [AnyLayout].
//
// An operator that materializes its build side before it probes calls [Survey.Add] for every batch,
// and then chooses a layout from the exact ranges. Both sides are encoded in this layout. Probe
// rows that are out of range match no build row.
package key
