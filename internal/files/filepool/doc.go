// Package filepool lets a process read more local files than it may have open.
//
// All Files of the process share a quarter of its descriptors. As long as these suffice, a File
// keeps its own, and so can be read even if it is deleted or replaced. Otherwise the least recently
// used descriptor is closed, and its file is opened again by its path when it is read. From then on
// each read fails with objstore.ErrChanged if the file is no longer as it was first seen, unless
// it has only grown.
//
// A Set that is too large for the pool gives up its descriptors first, so it takes none from
// smaller ones. Its files are checked from the start.
//
// On Windows, other programs cannot replace a file that is open. So there a File has a descriptor
// only while it is read, and is always checked.
//
//	set := filepool.NewSet(len(paths))
//	file, err := set.Add(open)
//	defer file.Close()
//	n, err := file.ReadAt(b, 0)
package filepool
