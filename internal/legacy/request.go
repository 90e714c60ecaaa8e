package legacy

import (
	"fmt"
	"strings"
)

// UnknownRequest returns the answer to a kind of request that this node does not know. Its text is
// part of the protocol.
func UnknownRequest(kind string) error { return fmt.Errorf("unknown request %q", kind) }

// IsUnknownRequest reports whether err says that another node is too old for a kind of request.
func IsUnknownRequest(err error, kind string) bool {
	return err != nil && strings.Contains(err.Error(), UnknownRequest(kind).Error())
}
