// Package column is the columnar format of eau2: the four types, and typed, immutable arrays in
// memory and serialized.
//
// This package is low-level. Programs get its values through package engine.
//
// A table is an ordered list of chunks, and a chunk has one [Array] for every column: values of one
// [Type], with [Stats]. The values have the narrowest [Layout] that holds them, and are laid out
// as in Apache Arrow. Strings that repeat are dictionary-encoded as codes into a [Dict], which the
// chunks of a table share. Lists, structs and maps are STRINGs of JSON text, but their Array may
// have Children in place of the texts: see [Layout.IsNested] and [Formatter].
//
// # Making columns
//
// A [Builder] collects the values of one column, a row at a time (Append, AppendInt, …) or a vector
// at a time (ExtendInts, …, which return slots for the caller to fill). Finish then chooses the
// layout, computes the statistics, and returns an Array. FromInts and similar functions do all this
// in one call.
//
//   - Only one goroutine may use a Builder. A load has a Builder for every column and worker.
//   - The Builders of one column share a [DictBuilder], which any number of goroutines may use. The
//     code of a string never changes. Only new strings take a lock, once for a whole batch.
//   - The dictionary accepts no more strings when it grows too large, or when most rows bring new
//     strings. A chunk has plain strings if one of them is very long, or if hardly any repeat. So
//     a column may have chunks of both kinds. If no chunk has codes, DictBuilder.Dict returns nil.
//     If the first strings do not repeat, a sample decides before more are added (dict_trial.go).
//   - The dictionary is complete when the load is. The caller then sets the Dict of every Array
//     with codes to the result of DictBuilder.Dict.
//   - If parts of a table are made separately, each has its own dictionaries. A [DictMerger] merges
//     the dictionaries of a column, and [Array.Recode] gives the chunks their new codes.
//
// UUIDs take 16 bytes each (uuid.go) if they hardly repeat, or only as a few equal neighbours.
// Other UUIDs get a dictionary, which makes loads slower and groups faster. The first
// two slots that a string may have in a dictionary are in one cache line, because cache misses are
// the main cost of a load.
//
// # Using columns
//
// Arrays and dictionaries never change once they are made, so any number of goroutines may use
// them. The slot of a NULL row is zero. The minimum and the maximum of Stats are exact, or NULL if
// they are not known.
//
// # Bytes
//
// [Array.AppendBytes] and [Dict.AppendBytes] write frames: a header with a checksum, and then an
// Arrow IPC stream of one record batch. Without the header, which has [FrameHeader] bytes, any
// Arrow tool can read it. [ReadArray] and [ReadDict] read frames in place, for example from a
// mapped file, whose memory must then outlive the Array. They return [ErrCorrupt] for damaged
// bytes, and [ErrVersion] for bytes of a later format. [AppendFrame] and [ReadFrame] do the same
// for other values. [AppendPacked] makes the frame of an array or a dictionary smaller, for a file:
// integers are bit-packed, decimal floats are scaled to integers, and strings are compressed.
// [AppendPaged] also gives a large frame an index and a checksum for each page, and compresses each
// string alone. An [Unpacker] then reads some rows, or some strings of a dictionary, at their cost.
// A scan opens a frame once, and reads it in ranges that stay in the processor's cache. One kernel
// turns the bits of a block into the values of the layout, and single rows are picked from them.
// A [Packer] makes such frames directly, with several threads.
//
// A frame is packed only if that saves an eighth. A short text uses zstd. A large frame has blocks
// of 1,024 rows, and its strings are codes of a symbol table (symbol.go). These decode as fast as
// LZ4, and take about as much room as blocks of zstd.
package column
