package proctest

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"fmt"
	"os"
	"syscall"
	"time"
)

// wallEpoch is the number of seconds from 1885 to 1970, which time.Now adds to the system's time.
// Go does not read the clock through the C library, and Linux has no namespace for the wall clock,
// so another constant is the way to give one process another time.
//
// It is a variable, so that the code of this package's own test has the number only once.
var wallEpoch uint32 = 2682288000

// CanShiftClock returns an error if ShiftClock does not work for a program. It needs an ELF file
// for amd64.
func CanShiftClock(program string) error {
	_, _, err := findWallEpoch(program)
	return err
}

// ShiftClock writes a copy of a Go program whose wall clock is ahead by whole seconds, or behind if
// the shift is negative. The shift must be less than 50 years. The monotonic clock stays right.
func ShiftClock(program, shifted string, shift time.Duration) error {
	file, offset, err := findWallEpoch(program)
	if err != nil {
		return err
	}
	binary.LittleEndian.PutUint32(file[offset:], wallEpoch+uint32(shift/time.Second))
	syscall.ForkLock.RLock() // The copy cannot run while a child process has it open for writing.
	defer syscall.ForkLock.RUnlock()
	return os.WriteFile(shifted, file, 0o700)
}

// findWallEpoch returns the bytes of a program, and the offset of wallEpoch in them.
func findWallEpoch(program string) (file []byte, offset int, err error) {
	if file, err = os.ReadFile(program); err != nil {
		return nil, 0, err
	}
	parsed, err := elf.NewFile(bytes.NewReader(file))
	if err != nil || parsed.Machine != elf.EM_X86_64 || parsed.Section(".text") == nil {
		return nil, 0, fmt.Errorf("%s is no ELF program for amd64", program)
	}
	text, found := parsed.Section(".text"), 0
	code := file[text.Offset:][:text.Size]
	const moveImmediate = 0xb8
	for register := range byte(8) {
		instruction := binary.LittleEndian.AppendUint32([]byte{moveImmediate + register}, wallEpoch)
		if i := bytes.Index(code, instruction); i >= 0 {
			offset = int(text.Offset) + i + 1
			found += bytes.Count(code, instruction)
		}
	}
	if found != 1 {
		return nil, 0, fmt.Errorf("%s has the constant of time.Now %d times instead of once", program, found)
	}
	return file, offset, nil
}
