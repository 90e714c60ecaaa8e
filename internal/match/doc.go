// Package match matches data and names with LIKE patterns and regular expressions, and finds the
// name that a misspelt one may mean.
package match
