// Package match matches data and names with LIKE patterns, and finds the name that a misspelt one
// may mean. It also compiles regular expressions on first use.
package match
