package main

import (
	"errors"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/match"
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
	{engine.OptionError("Dir"), "--dir DIR opens the tables of a directory", ""},
	{engine.OptionError("Files"), "eau2sh serve --files DIR lets the node read those below DIR", ""},
	{engine.OptionError("GossipKey"), "--gossip-key-file FILE has the key, which eau2sh keygen makes", ""},
	{engine.OptionError("Insecure"), nodeflags.SecurityAdvice, ""},
	{engine.OptionError("Join"), "leave out --join to return to the cluster of the directory", ""},
	{engine.OptionError("Memory"), "--memory SIZE sets how much there is", "the node takes more if it starts with --memory SIZE"},
	{engine.OptionError("TokenFile"), "eau2sh serve --token-file FILE has the tokens", ""},
}

var namesTable = match.Regexp(`out of memory: a (new table|table in memory)`)

// advise returns the advice for err on a new line, or "". connected means that it may come from a
// node.
func advise(err error, connected bool) string {
	if errors.Is(err, engine.OptionError("Memory")) && !connected && namesTable().MatchString(err.Error()) {
		return "\n--dir DIR keeps tables on disk, and --memory SIZE sets how much memory there is"
	}
	for _, a := range flagAdvice {
		switch {
		case !errors.Is(err, a.err):
		case connected && a.node != "":
			return "\n" + a.node
		default:
			return "\n" + a.own
		}
	}
	return ""
}
