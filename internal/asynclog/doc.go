// Package asynclog writes a log in a goroutine of its own. Somebody who stops the terminal of a
// process, or does not read its pipe, stops whoever writes there. If that is a goroutine that holds
// a lock, such as one of memberlist, the whole node stands still.
//
//	log, flush := asynclog.Start(slog.New(slog.NewTextHandler(os.Stderr, nil)))
//	defer flush()
package asynclog
