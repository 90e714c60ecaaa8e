// Package writeback starts writing a file to the disk early, so that a later sync waits for less.
package writeback
