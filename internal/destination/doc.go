// Package destination opens the files, pipes and devices that a user names for an output. A file
// is replaced atomically, when its new content is complete. Links are followed, and anything but a
// regular file, such as a pipe or a device, is written in place.
package destination
