// Package asynclog writes a log in a goroutine of its own. A paused terminal or a full pipe blocks
// whoever writes to it. If that is a goroutine that holds a lock, such as one of memberlist, the
// whole node stalls.
//
//	log, flush := asynclog.Start(slog.New(slog.NewTextHandler(os.Stderr, nil)))
//	defer flush()
package asynclog
