// Package prefetch separates fetching the bytes of files from computing with them.
//
// A scan knows its byte ranges before it reads them. It gives them to a [Plan] as steps, such as the
// chunks of a Parquet file, and tells when it begins and ends each. Its workers read a [File] as any
// other io.ReaderAt, and mostly find their bytes there:
//
//	plan := prefetch.NewPlan(ctx, chunks, rangesOfChunk, prefetch.Options{Memory: memory})
//	defer plan.Close()
//	plan.Begin(chunk)
//	defer plan.End(chunk)
//
// A [Scan] is a Plan for bytes that are read in their order, such as those of text files.
// For local files that are not in the page cache, a Plan tells the kernel what to read (local.go).
//
// # Requests
//
// A plan joins neighbouring ranges, splits large ones, and keeps up to 64 requests in flight, for any
// number of threads (requests.go). A connection to S3 has about 30 ms of latency and 80 MB/s, so a
// request of a few megabytes spends most of its time on bytes. The store limits the requests of all
// plans if its server asks for that.
//
// # Memory
//
// A plan stays an eighth of the budget ahead of its scan. One whose scan may stop early, as at a
// LIMIT, stays only a multiple of what the scan has read ahead. The bytes for which the budget has no
// room lie in mapped temporary files, so a row group of any size is fetched once.
//
// A read that no plan has announced gets a request of its own. Its bytes stay in a small cache that
// all files share (unplanned.go).
package prefetch
