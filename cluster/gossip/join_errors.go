package gossip

import (
	"errors"
	"strings"
)

// Memberlist.Join formats the cause of a failure with %v, so only its text is left, and memberlist
// has no sentinels for the errors of encryption. This file has all that depends on their wording.
// TestErrorsOfMemberlistAreRecognized fails if a new release changes it.

// plain returns the last line of an error of Join, without the address.
func plain(err error) error {
	text := strings.TrimSpace(err.Error())
	if i := strings.LastIndexByte(text, '\n'); i >= 0 {
		text = strings.TrimPrefix(strings.TrimSpace(text[i:]), "* ")
	}
	if rest, ok := strings.CutPrefix(text, "failed to join "); ok {
		if _, after, ok := strings.Cut(rest, ": "); ok {
			text = after
		}
	}
	return errors.New(text)
}

// isKeyError reports whether a plain error says that the nodes have different keys, or that only
// one has a key.
func isKeyError(err error) bool {
	text := err.Error()
	return strings.Contains(text, "installed keys") || strings.Contains(text, "encryption is")
}

// isHangUp reports whether a plain error says that the other node has closed the connection.
func isHangUp(err error) bool {
	text := err.Error()
	return strings.HasSuffix(text, "EOF") || strings.HasSuffix(text, "reset by peer")
}
