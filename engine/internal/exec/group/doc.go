// Package group implements plan.Aggregate: a parallel hash aggregation that computes one row of
// results for each group.
//
// An [Aggregation] belongs to a node of a plan. Each worker pushes its batches into its own
// [Worker]. When all workers are done, Finish must be called. Then Read returns the result in
// morsels, which any number of workers can read at the same time.
//
// # Keys
//
// Package key turns the keys of a row into an index or into words. Which of the two depends on the
// ranges of the keys, which are known from statistics and the first batch:
//
//   - dense: there are few possible keys, and the key is an index into an array of records, one for
//     each possible group. With a single STRING key, the array grows as strings are interned. If a
//     filter may leave few rows for many slots, the first rows wait as records of their own, and
//     the array is made only if more follow;
//   - packed: the key is one or more words, and a hash table finds the record. UUIDs without a
//     dictionary take two words, and leave as bytes again.
//
// A guessed range may be too narrow, and other strings may follow the UUIDs. Such a row goes to a
// second table, whose layout takes any key. This is safe because only the key decides whether it
// fits, so no group is in both tables.
//
// # Records
//
// A record is the state of a group in whole words: its key (only in the packed form), and then the
// words of all accumulators. An accumulator is the part of an aggregate that rows update: a count,
// a sum, a maximum. AVG and STDDEV of a column share their accumulators with its SUM. All words of
// a new record are zero, and zero must be the neutral element of every accumulator. Therefore
// minima and maxima are stored as words with the order of their values. A batch is processed column
// by column: first the record of each row is found, and then each accumulator runs over its
// argument in encoded form.
//
// While rows come in, the counts and sums of a group may lie side by side in one word (hot.go). One
// addition then serves them all, and more groups fit in the CPU cache. A count alone takes a byte
// (tally.go). COUNT(DISTINCT) counts the dense records of its child in place (count_distinct.go).
//
// State that does not fit in a few words is in the store of its worker, as a list of blocks: the
// values of a quantile, the strings of GROUP_CONCAT, sketches. The record has a handle of the list.
// Merging two records links their lists. In the same way, a record refers to the [aggregate.State]
// of an aggregate that has its own state type.
//
// The best row of ARG_MAX or FIRST with ORDER BY is in the record (best.go). If no state comes from
// other nodes ([NewLocal]), so are those of MAX(x, n) with a small n, and MODE is the best of the
// counted tuples of a child aggregation.
//
// # Many groups
//
// Adjacent rows with equal keys are looked up once. The hash table of a worker stays small enough
// for the CPU cache. When it is full, its records are radix-partitioned by the first bits of their
// hashes. If almost no row finds its group in the table, the worker skips pre-aggregation for a
// while, and makes a record for each row. Now and then it counts the groups in one partition: if
// they have several records each, it goes on with a large table of the size that they suggest. Read
// merges one partition of all workers at a time, in a table that fits in the cache again. If nearly
// all records are groups of their own, a bit filter finds most of these, and they skip the table.
// It also merges the dense arrays of the workers, a range of records at a time.
//
// # Many workers
//
// If each worker had a record of each group, memory and merging would grow with the workers. So
// where that costs more than a copy of each row (sharing.go), the groups are divided among shards,
// which all workers share. A worker sorts its rows by shard (outbox.go), and queues them there in
// parcels. Whoever fills a queue adds its rows to the shard's records, which have a store of their
// own. A shard that cannot keep up gets replicas, so a frequent key makes no worker wait. Read
// merges the records of shards like those of workers, so each batch may take either way.
//
// # Too many groups
//
// With an [Overflow], an aggregation keeps what fits in memory. Once a worker gets no further
// blocks for its partitions, it merges the records of a partition if that frees some.
// Otherwise it writes full blocks to disk and uses them again, from the last partition down. Read
// loads them, and merges a large partition in several passes. Once there is no room for more
// strings of a key, the groups that have their ids stay. Rows with any other string are diverted,
// and the caller aggregates them afterwards. A Bloom filter finds most of them. No group is in both
// results.
//
// # Partial results
//
// Updating and merging are separate, and a merge needs only two records and their pools. A
// [Partial] returns the state of its groups as batches instead of results. They have the decoded
// keys, and a column for each word of the accumulators. Strings stay strings. Lists and sketches
// are bytes, and long lists take several rows. The tuples of DISTINCT aggregates have rows of their
// own, which come from the child aggregations. An [Aggregation] of the same plan node takes such
// batches with [Worker.PushState]. It encodes the keys in its own layout, finds or makes the
// record, and merges the words. This works because both sides are compiled with the same
// statistics: those of all chunks that the plan lists, even if the Partial has seen only some of
// them.
//
// The plan may fix the domains of the keys ([Aggregation.UseArrays]). All nodes then have the same
// dense layout, and send a bitmap of its groups with their bit-packed words (state_dense.go).
// The receiver merges them into records for only the ranges of slots that it gets. DISTINCT tuples
// are only bitmaps, which are merged by OR and counted as they are (bitmap.go). Keys outside of
// their domains still travel as rows, which go to the usual records.
//
// If this would merge nearly as much state as there are rows, it is better to shuffle the rows
// themselves by their keys, with the hashes of a [key.Hasher]. An [Estimate] says when.
package group
