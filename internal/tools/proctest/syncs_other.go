//go:build !linux

package proctest

import "errors"

// CanHoldSyncs returns an error if Syncs does not work on this system.
func CanHoldSyncs() error { return errors.New("only Linux can hold back syncs") }

func (*Syncs) start(*Cmd) error { return CanHoldSyncs() }
