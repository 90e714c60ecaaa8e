package cluster

import (
	"errors"
	"fmt"

	"github.com/eau2db/eau2/internal/release"
)

// The version of everything that nodes send each other. Raise protocolVersion when a node of the
// last release would misunderstand a node of this one, or the other way round. This happens if
//
//   - a message changes, or gets a field that must not be ignored. Nodes send chunks, dictionaries
//     and manifests as they are in the files, so this includes their encodings,
//   - the state of an aggregate, or the hash that partitions rows or places chunks, changes,
//   - a function or operator that exists gives other results.
//
// Raise oldestProtocol too, unless nodes of this version still send the older ones what those
// understand. While it stays, both versions work together and nodes can be upgraded one by one.
// What the older ones lack gets a row in protocol_features.go.
//
// Neither must be raised for a new function, operator, or kind of request: older nodes answer it
// with an error. TestMessagesBetweenNodes in several packages fails when a message changes.
const (
	protocolVersion = 11
	oldestProtocol  = 10

	// oldestRelease speaks oldestProtocol. Clusters of earlier releases are upgraded through it.
	oldestRelease = release.Oldest
)

// Protocol says which versions of the messages between nodes a program understands.
type Protocol struct {
	Version byte // the one that the program speaks
	Oldest  byte // the oldest one that it works with
}

// OwnProtocol returns the Protocol of this program.
func OwnProtocol() Protocol { return Protocol{protocolVersion, oldestProtocol} }

// ErrProtocol means that two nodes cannot work together.
var ErrProtocol = errors.New("the versions of the nodes do not work together")

func init() { RegisterError("protocol", ErrProtocol) }

// CheckProtocols returns ErrProtocol, with the versions and what to do, if two nodes cannot work
// together. The names of the nodes are for people. The error is ErrGarbled if a Protocol excludes
// its own version.
func CheckProtocols(a string, p Protocol, b string, q Protocol) error {
	if p.Oldest > p.Version || q.Oldest > q.Version {
		return fmt.Errorf("%w: the versions of %s and %s are %+v and %+v", ErrGarbled, a, b, p, q)
	}
	if p.Version > q.Version {
		a, p, b, q = b, q, a, p
	}
	if p.Version >= q.Oldest {
		return nil
	}
	advice := fmt.Sprintf("upgrade %s, if necessary by a release between the two", a)
	if p.Version < oldestProtocol && q.Version >= protocolVersion {
		advice = fmt.Sprintf("upgrade %s and all other old nodes to release %s first", a, oldestRelease)
	}
	return fmt.Errorf("%w: %s speaks version %d of the protocol between nodes, and %s version %d, "+
		"which works with %d and later; %s, or stop all nodes and start them with the same release",
		ErrProtocol, a, p.Version, b, q.Version, q.Oldest, advice)
}
