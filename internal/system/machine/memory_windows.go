package machine

import (
	"syscall"
	"unsafe"
)

var memoryStatus = syscall.NewLazyDLL("kernel32.dll").NewProc("GlobalMemoryStatusEx")

// installed returns the memory of the machine in bytes, or 0 if it is not known.
func installed() int64 {
	var status struct { // MEMORYSTATUSEX
		length, load                                     uint32
		physical, freePhysical                           uint64
		file, freeFile, virtual, freeVirtual, freeBeyond uint64
	}
	status.length = uint32(unsafe.Sizeof(status))
	if ok, _, _ := memoryStatus.Call(uintptr(unsafe.Pointer(&status))); ok == 0 {
		return 0
	}
	return int64(status.physical)
}
