package function

import "strings"

// formatCache keeps the compiled forms of the formats or paths that a kernel has seen.
type formatCache[T any] struct {
	compile func(text string) (T, error) // the result may have substrings of text
	known   map[string]*cachedFormat[T]
	last    *cachedFormat[T]
	before  *cachedFormat[T] // the last other one, as CASE often chooses between two
	bytes   int              // the size of the known texts
}

type cachedFormat[T any] struct {
	text     string
	compiled T
}

// maxCachedText is the length of all texts beyond which a formatCache starts anew.
const maxCachedText = 1 << 13

func (c *formatCache[T]) get(text string) (T, error) {
	if c.last == nil || c.last.text != text {
		c.last, c.before = c.before, c.last
	}
	if c.last == nil || c.last.text != text {
		c.last = c.known[text]
	}
	if c.last != nil {
		return c.last.compiled, nil
	}
	own := strings.Clone(text)
	compiled, err := c.compile(own)
	if err != nil {
		return compiled, err
	}
	if c.known == nil || c.bytes > maxCachedText {
		c.known, c.bytes = map[string]*cachedFormat[T]{}, 0
	}
	c.last = &cachedFormat[T]{own, compiled}
	c.known[own] = c.last
	c.bytes += len(own)
	return compiled, nil
}
