// Package tempfile makes the temporary files of an engine. They are in one directory and share one
// limit, the [Space]. A statement finds it in its context:
//
//	f, err := tempfile.SpaceOf(ctx, "").CreateTemp()
//	defer f.Close()
//	_, err = io.Copy(f, body) // ErrFull beyond the limit
//
// A file is unlinked as soon as it is open, or on Windows when it is closed. So nothing is left of
// it, however the process ends. It is never synced.
package tempfile
