// Package uninit allocates buffers without clearing them. For bytes that are written once and then
// read once, as those between nodes, make would add a third to the time of the copy.
//
//	b := append(uninit.Buffer(len(head)+len(body)), head...)
//
// The capacity of a buffer has old contents of the heap. A caller that slices into it must
// overwrite each byte before anybody can read it.
package uninit
