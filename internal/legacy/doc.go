// Package legacy reads the errors of nodes of older releases, which say some things only in their
// messages. The patterns here describe what those releases wrote, so they never change. No other
// package decides anything on the text of an error that eau2 has made.
package legacy
