// Package proctest gives the processes of tests a deadline. A test that hangs then shows what each
// of its processes has printed, and the goroutines of those that still run. A Server is such a
// process that a test kills and starts again. A Node is a Server that runs eau2sh, of this source
// or of the earlier releases in Programs.
//
// After EnterWorld, a test can run its processes on the hosts of a World, whose connections it can
// cut, and give each a Disk that it can fill. Syncs lets the disk of a Server hang, and ShiftClock
// gives a program a wrong clock. These two need no World.
package proctest
