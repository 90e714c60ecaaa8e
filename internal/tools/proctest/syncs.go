package proctest

import "sync/atomic"

// Syncs lets a test hold back the calls of fsync and fdatasync of a Server, as a disk does that
// hangs. All else in the process goes on. The zero value lets the calls pass. Its methods may be
// called concurrently. CanHoldSyncs says whether the system has the means.
type Syncs struct {
	held atomic.Bool
}

// Hold makes all further syncs wait, also those of a process that starts later.
func (s *Syncs) Hold() { s.held.Store(true) }

// Release lets the waiting syncs and all further ones run.
func (s *Syncs) Release() { s.held.Store(false) }
