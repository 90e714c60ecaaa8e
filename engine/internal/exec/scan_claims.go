package exec

import "sync"

// Claims lets another goroutine take chunks away from a running scan. Each chunk is read whole or
// not at all, even if an operator runs the scan again in order to spill.
type Claims struct {
	mu    sync.Mutex
	reads map[int]bool // lacks the chunks that are still open
}

// NewClaims returns Claims in which all chunks are open.
func NewClaims() *Claims { return &Claims{reads: map[int]bool{}} }

// Revoke returns those of some chunks that the scan has not begun, and now never will.
func (c *Claims) Revoke(chunks []int) (revoked []int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, chunk := range chunks {
		if _, decided := c.reads[chunk]; !decided {
			c.reads[chunk], revoked = false, append(revoked, chunk)
		}
	}
	return revoked
}

// claim reports whether the scan must read a chunk. c may be nil.
func (c *Claims) claim(chunk int) bool {
	if c == nil {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, decided := c.reads[chunk]; !decided {
		c.reads[chunk] = true
	}
	return c.reads[chunk]
}
