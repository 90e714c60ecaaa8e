package source

import "strings"

// Forget releases all that was read of a path that no statement will name again.
func (c *Cache) Forget(path string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for key, f := range c.files {
		if !strings.HasPrefix(key, path) {
			continue
		}
		if f.cached != nil {
			_ = f.release() // releasing a table that was only read loses nothing
		}
		delete(c.files, key)
	}
}
