//go:build !linux

package machine

import "math"

// processLimit returns no limit. Other systems mostly do not count Go's heap as data.
func processLimit() int64 { return math.MaxInt64 }
