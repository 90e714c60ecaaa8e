package diskhealth

import "golang.org/x/sys/windows"

// FreeSpace returns the bytes that can still be written to a directory, or -1 if that is not known.
func FreeSpace(dir string) int64 {
	var free uint64
	name, err := windows.UTF16PtrFromString(dir)
	if err != nil || windows.GetDiskFreeSpaceEx(name, &free, nil, nil) != nil {
		return -1
	}
	return int64(free)
}
