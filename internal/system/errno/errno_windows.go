package errno

import (
	"io/fs"
	"syscall"

	"golang.org/x/sys/windows"
)

var byNumber = map[syscall.Errno][]error{
	syscall.ENOSPC:       {windows.ERROR_DISK_FULL, windows.ERROR_HANDLE_DISK_FULL},
	syscall.EDQUOT:       {windows.ERROR_DISK_QUOTA_EXCEEDED},
	syscall.EROFS:        {windows.ERROR_WRITE_PROTECT},
	syscall.EIO:          {windows.ERROR_IO_DEVICE, windows.ERROR_CRC},
	syscall.EINVAL:       {windows.ERROR_INVALID_FUNCTION, windows.ERROR_INVALID_PARAMETER},
	syscall.EPIPE:        {windows.ERROR_BROKEN_PIPE, windows.ERROR_NO_DATA, windows.ERROR_PIPE_NOT_CONNECTED},
	syscall.ECONNREFUSED: {windows.WSAECONNREFUSED},
	syscall.EADDRINUSE:   {windows.WSAEADDRINUSE},
}

func init() {
	equivalents = func(target error) []error {
		if target == fs.ErrNotExist {
			return []error{windows.ERROR_INVALID_NAME} // as for a pattern, since no name has a * or ?
		}
		number, _ := target.(syscall.Errno)
		return byNumber[number]
	}
}
