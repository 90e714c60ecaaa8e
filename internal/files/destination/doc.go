// Package destination opens the files, pipes and devices that a user names for an output. A file
// is replaced atomically, when its new content is complete. Links are followed, and anything but a
// regular file, such as a pipe or a device, is written in place. Files and their names are
// synced before an output counts as written: by [File.Commit], or by [SyncTree] and [Merge].
package destination
