// Package jsontext finds values in JSON text without decoding them, and writes JSON strings. It
// does not validate what it skips.
package jsontext
