package osfile

import (
	"os"
	"unsafe"

	"golang.org/x/sys/windows"
)

// basicInfo is FILE_BASIC_INFO.
type basicInfo struct {
	created, accessed, modified, changed windows.Filetime
	attributes                           uint64 // with the padding
}

func init() {
	identify = func(f *os.File, s *State) {
		h := windows.Handle(f.Fd())
		var id windows.ByHandleFileInformation
		if windows.GetFileInformationByHandle(h, &id) == nil {
			s.Device, s.Inode = uint64(id.VolumeSerialNumber), uint64(id.FileIndexHigh)<<32|uint64(id.FileIndexLow)
		}
		var info basicInfo
		size := uint32(unsafe.Sizeof(info))
		err := windows.GetFileInformationByHandleEx(h, windows.FileBasicInfo, (*byte)(unsafe.Pointer(&info)), size)
		if err == nil && info.changed != (windows.Filetime{}) { // FAT has no such time
			s.Changed = info.changed.Nanoseconds()
		}
	}
}
