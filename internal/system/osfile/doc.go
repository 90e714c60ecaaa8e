// Package osfile has the operations on files that differ between systems, with the rules of POSIX
// on all of them.
//
// Windows neither removes nor replaces a file that is open or mapped. But it renames one, if all
// who have it open permit that, as [Open] does. So [Remove] and [Rename] move such a file to a
// hidden name in its directory, where it stays until its last user has closed it.
//
//	f, err := osfile.Open(name, os.O_RDONLY, 0)
//	b, err := osfile.Map(f, size, false)
//	defer osfile.Unmap(b)
//	err = errors.Join(f.Close(), osfile.Remove(name)) // b stays valid
package osfile
