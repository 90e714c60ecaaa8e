// Package destination opens the places that a user names for an output. A file is replaced in one
// step, when its new content is complete. Links are followed, and what is no regular file, such as
// a pipe or a device, is written into.
package destination
