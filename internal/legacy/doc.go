// Package legacy recognizes the answer of a node that does not know a kind of request. No other
// package decides anything on the text of an error that eau2 has made.
package legacy
