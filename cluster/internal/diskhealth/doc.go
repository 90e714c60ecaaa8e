// Package diskhealth observes the operations on a file system, so that a node can tell whether its
// disk is slow, hangs or fails. It changes no result, and starts no goroutine.
//
//	m := diskhealth.NewMonitor(isDiskError)
//	fs := m.Wrap(vfs.OS)
//	<-m.Activity()
//	if m.Status().Late { … }
//
// Reads of mapped files are page faults, which a [Monitor] does not see.
package diskhealth
