package fileformat

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// Format is a file format.
type Format struct {
	Name    string
	Class   Class
	Endings []string // file extensions, in lower case; new files get the first

	// What and Advice are for the error about a file that cannot be read as rows.
	What, Advice string

	begins func(start []byte) bool // nil if the content does not tell
}

// Class says what eau2 does with the files of a format.
type Class uint8

// The classes.
const (
	Text        Class = iota // is read and written row by row
	Columnar                 // is read a column at a time, and written by COPY
	Compression              // wraps one other file
	Archive                  // has other files, which are read like those of a directory
	Workbook                 // has sheets, and needs engine/xlsx
	Report                   // is only written, by the mode of the shell that has its name
	Unsupported              // is only recognized
)

// Is reports whether f, which may be nil, has one of the classes.
func (f *Format) Is(classes ...Class) bool { return f != nil && slices.Contains(classes, f.Class) }

// Refusal returns the error for a file of the format that is read as rows. It is nil if f is nil,
// or if nothing is wrong with that.
func (f *Format) Refusal() error {
	switch {
	case f == nil || f.What == "":
		return nil
	case f.Class == Archive, f == sqlite:
		return fmt.Errorf("it is %s: %s", f.What, f.Advice)
	}
	return fmt.Errorf("it is %s, which eau2 does not read: %s", f.What, f.Advice)
}

// Hint returns what to add to the error for a directory or archive that has these files, and none
// of data. It is "" unless one has the extension of a workbook or an Unsupported format.
func Hint(names []string) string {
	for _, name := range names {
		if f := OfName(name); f.Is(Unsupported) {
			return fmt.Sprintf(" (%s: %v)", filepath.Base(name), f.Refusal())
		} else if f.Is(Workbook) {
			return fmt.Sprintf(" (%s: a workbook is read by its own name, or by a pattern such as '*%s')", filepath.Base(name), filepath.Ext(name))
		}
	}
	return ""
}

// Named returns the format with a name, or nil.
func Named(name string) *Format { return find(func(f *Format) bool { return f.Name == name }) }

// OfEnding returns the format for the last extension of a file's name, or nil.
func OfEnding(name string) *Format {
	ending := strings.ToLower(filepath.Ext(name))
	return find(func(f *Format) bool { return slices.Contains(f.Endings, ending) })
}

// OfName returns the format for the extension of a file's name, before that of a compression, or
// nil.
func OfName(name string) *Format { return OfEnding(Uncompressed(name)) }

// Uncompressed returns the name of a file without the extension of a compression.
func Uncompressed(name string) string {
	if OfEnding(name).Is(Compression) {
		return strings.TrimSuffix(name, filepath.Ext(name))
	}
	return name
}

// IsData reports whether a file with this name has rows that eau2 reads and COPY writes.
func IsData(name string) bool { return OfName(name).Is(Text, Columnar, Workbook) }

// IsMember reports whether a file with this name is part of the table that its directory stands
// for. A workbook is not: it often lies beside the files that were exported from it.
func IsMember(name string) bool { return OfName(name).Is(Text, Columnar) }

// Stem returns the name of a file without the extensions of the formats that eau2 reads. Tables
// are named after it, so scripts rely on the extensions that stay: .tab, and those in upper case.
func Stem(name string) string {
	for _, f := range table {
		for _, ending := range f.Endings {
			if rest, ok := strings.CutSuffix(name, ending); ok && rest != "" && f.Class < Report && ending != ".tab" {
				name = rest
			}
		}
	}
	return name
}

// StartBytes is enough of the beginning of a file to tell all formats that eau2 reads. Others may
// need some kilobytes.
const StartBytes = 512

// OfContent returns the format of a file that begins with start, or nil if that does not tell.
func OfContent(start []byte) *Format {
	return find(func(f *Format) bool { return f.begins != nil && f.begins(start) })
}

func find(match func(*Format) bool) *Format {
	if i := slices.IndexFunc(table, match); i >= 0 {
		return table[i]
	}
	return nil
}

// magic returns a test for files that begin in one of these ways.
func magic(prefixes ...string) func([]byte) bool { return at(0, prefixes...) }

// at returns a test for files that have one of these strings at an offset.
func at(offset int, marks ...string) func([]byte) bool {
	return func(start []byte) bool {
		rest := start[min(offset, len(start)):]
		return slices.ContainsFunc(marks, func(m string) bool { return bytes.HasPrefix(rest, []byte(m)) })
	}
}

// withControl is binary for formats that may have only other control characters in their first
// bytes.
func withControl(begins func([]byte) bool) func([]byte) bool {
	isControl := func(c byte) bool { return c < ' ' && !strings.ContainsRune("\t\n\r", rune(c)) }
	return func(start []byte) bool {
		return begins(start) && slices.ContainsFunc(start[:min(len(start), 8)], isControl)
	}
}

// binary limits a test to files with a zero byte, because a text file may have the same letters.
func binary(begins func([]byte) bool) func([]byte) bool {
	return func(start []byte) bool { return begins(start) && bytes.IndexByte(start, 0) >= 0 }
}
