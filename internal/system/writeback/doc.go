// Package writeback lets the disk work while the cores do: [Start] begins to write a file early, so
// that a later sync waits for less, and [Sync] and [Unmap] wait without holding a core.
// [Reserve] takes the blocks of a file in advance.
package writeback
