package schedule

// workersDivisor limits the buffers of all workers of a job to 1/workersDivisor of its budget. The
// rest is for what grows with the data, such as hash tables.
const workersDivisor = 4

// Workers returns how many workers a job starts, if each needs some bytes of a budget. That is at
// least one, and at most threads. A budget of 0 is no limit.
//
// Two workers may take twice the usual share, so that a small budget does not halve the speed.
func Workers(threads int, budget, bytes int64) int {
	if budget <= 0 || bytes <= 0 {
		return max(threads, 1)
	}
	share := budget / workersDivisor
	fit := share / bytes
	if bytes <= share {
		fit = max(fit, 2)
	}
	return int(max(min(int64(threads), fit), 1))
}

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
