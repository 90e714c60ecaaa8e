package main

import (
	"errors"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/nodeflags"
)

// flagAdvice says which flag helps against an error. The library does not know the flags of the
// shell. node is the advice for an error of the node that the shell is connected to, or "" for the
// same.
var flagAdvice = []struct {
	err       error
	own, node string
}{
	{engine.ErrLocked, "--read-only reads its tables meanwhile", ""},
	{engine.ErrReadOnly, "start without --read-only to change tables", ""},
	{engine.OptionError("Args"), "--param NAME=VALUE gives a value to :NAME", ""},
	{engine.OptionError("Files"), "eau2sh serve --files DIR lets the node read those below DIR", ""},
	{engine.OptionError("GossipKey"), "--gossip-key-file FILE has the key, which eau2sh keygen makes", ""},
	{engine.OptionError("Insecure"), nodeflags.SecurityAdvice, ""},
	{engine.OptionError("Join"), "leave out --join to return to the cluster of the directory", ""},
	{engine.OptionError("Memory"), "--memory SIZE sets how much there is", "the node takes more if it starts with --memory SIZE"},
	{engine.OptionError("Dir"), "--dir DIR opens a directory, which keeps tables on disk", ""},
	{engine.OptionError("TempLimit"), "--temp-limit SIZE sets how much may go to disk", "the node's --temp-limit SIZE sets how much may go to disk"},
	{engine.OptionError("TokenFile"), "eau2sh serve --token-file FILE has the tokens", ""},
}

// advise returns the advice for err, with each flag on a new line, or "". connected means that it
// may come from a node.
func advise(err error, connected bool) (advice string) {
	for _, a := range flagAdvice {
		switch {
		case !errors.Is(err, a.err):
		case connected && a.node != "":
			advice += "\n" + a.node
		default:
			advice += "\n" + a.own
		}
	}
	return advice
}
