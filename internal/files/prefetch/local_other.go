//go:build !linux

package prefetch

// wouldWait returns false: only Linux tells.
func wouldWait(int, int64) bool { return false }

func willNeed(int, int64, int64) {}
