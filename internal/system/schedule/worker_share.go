package schedule

// WorkerShare is the inverse of Workers, for buffers of any size. It returns the most bytes that
// each worker may take so that all threads work. If that is less than worthwhile, fewer work with
// more.
func WorkerShare(threads int, budget, worthwhile int64) int64 {
	share := budget / workersDivisor
	if threads <= 2 {
		return share
	}
	return max(share/int64(threads), min(share, worthwhile))
}
