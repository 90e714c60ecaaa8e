package osfile

// State tells the versions of a file apart.
type State struct {
	Regular           bool
	Device, Inode     uint64 // 0 if the system has none
	Size              int64
	Modified, Changed int64 // in nanoseconds; a program can set the first, but not the second
}
