// Package proctest gives the processes of tests a deadline. A test that hangs then shows what each
// of its processes has printed, and the goroutines of those that still run. A Server is such a
// process that a test kills and starts again.
package proctest
