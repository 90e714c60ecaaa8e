// Package codec writes and reads the numbers and strings in messages between nodes and in files.
// Numbers are varints, and strings are length-prefixed.
package codec
