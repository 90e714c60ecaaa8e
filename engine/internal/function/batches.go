package function

import "time"

// batchTime is about how long a user-defined function runs between two checks for cancellation.
const batchTime = time.Millisecond

// InBatches calls f, which calls a user-defined function, for the rows below n. The batches double
// as long as they are short. So a fast function loses no time, and a slow one ends soon after its
// statement was cancelled. stop may be nil.
func InBatches(n int, stop func() error, f func(lo, hi int) error) error {
	if stop == nil {
		return f(0, n)
	}
	begun := time.Now()
	for lo, size := 0, 1; lo < n; {
		hi := min(lo+size, n)
		if err := f(lo, hi); err != nil {
			return err
		}
		if lo = hi; lo == n {
			break
		}
		if err := stop(); err != nil {
			return err
		}
		now := time.Now()
		if now.Sub(begun) < batchTime/2 {
			size *= 2
		} else {
			size = max(1, size/2)
		}
		begun = now
	}
	return nil
}
