// Package functions tests each entry of the table of functions: that all dialects have it, and that
// a macro or a program's function takes its place.
package functions
