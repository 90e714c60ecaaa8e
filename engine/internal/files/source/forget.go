package source

import "strings"

// Forget releases all that was read of a path that no statement will name again.
func (c *Cache) Forget(path string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for key := range c.files {
		if strings.HasPrefix(key, path) {
			c.remove(key)
		}
	}
}
