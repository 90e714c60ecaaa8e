//go:build !unix

package schedule

// pollNetwork reports that it cannot make Go poll the network: that needs a pipe which Go polls.
func pollNetwork() bool { return false }
