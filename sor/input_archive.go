package sor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/workbook"
)

// archiveMember is a file in an archive. Its name is only compared and shown: nothing is ever
// written to a file with this name.
type archiveMember struct {
	name   string
	size   int64
	source Source                                       // set if the file is stored uncompressed
	open   func(context.Context) (io.ReadCloser, error) // otherwise
	err    error                                        // why it cannot be read
}

// path returns the name in its plain form. Some programs for Windows write backslashes.
func (m archiveMember) path() string {
	return strings.TrimPrefix(path.Clean("/"+strings.ReplaceAll(m.name, `\`, "/")), "/")
}

// The limits of an archive.
const (
	maxMembers    = 100_000
	maxMemberName = 1024
)

var errMembers = fmt.Errorf("it has more than %d files", maxMembers)

// Unpack replaces each ZIP or tar archive among the files of the input by the files of data in it,
// which are named like a.zip/b.csv. An archive in a pipe is first copied to the directory o.Temp.
// A workbook is replaced by the text of the table that o chooses.
// Read calls Unpack; call it before Files or Content to see the files within.
func (in *Input) Unpack(ctx context.Context, o Options) error {
	if in.unpacked || in.part || o.Format == SoR && in.files == nil && !fileformat.OfName(in.name).Is(fileformat.Archive) {
		return nil
	}
	var all []*Input
	for _, f := range in.Files() {
		if len(in.files) > 1 && f.isOwnerFile() {
			continue
		}
		inner, err := f.contents(ctx, &o)
		if len(in.files) > 1 && errors.Is(err, workbook.ErrEmpty) {
			continue
		}
		if err != nil && in.files != nil {
			err = fmt.Errorf("%s: %w", f.name, err)
		}
		if err != nil {
			return err
		}
		all = append(all, inner...)
	}
	in.unpacked = true
	switch {
	case all == nil:
		return errNoFiles(in.name)
	case slices.Equal(all, in.Files()):
	case len(all) == 1 && all[0].sheet == nil:
		in.name, in.source, in.stream, in.size, in.again = all[0].name, all[0].source, all[0].stream, all[0].size, true
	default:
		if in.files == nil {
			in.source, in.again = nil, true
		}
		packed, closeAll := in.files, in.close
		in.files, in.close = all, func() error {
			in.files = packed
			return closeAll()
		}
	}
	return nil
}

// unpackHead is Unpack for Head. It returns false if the first rows would not have all columns,
// because directories in an archive are Hive partitions. An error recurs in the full read.
func (in *Input) unpackHead(ctx context.Context) bool {
	if in.unpacked || in.source == nil && !in.again {
		return true
	}
	first := in.Files()[0].name
	return in.Unpack(ctx, Options{headOnly: true}) == nil &&
		(in.Files()[0].name == first || !slices.ContainsFunc(in.Files(), func(f *Input) bool { return strings.Contains(f.name, "=") }))
}

// isArchive is false after an error, which recurs when the input is read.
func (in *Input) isArchive(ctx context.Context) bool {
	f, _ := in.archive(ctx)
	return f != nil
}

// archive returns the format of a single file if it is an archive, and otherwise nil.
func (in *Input) archive(ctx context.Context) (*fileformat.Format, error) {
	if in.isParquet {
		return nil, nil
	}
	n := fileformat.StartBytes
	if fileformat.IsMember(in.name) { // a closer look would cost each file of a directory a request
		n = magicBytes
		if in.source == nil {
			return nil, nil
		}
	}
	start, err := in.Start(ctx, n)
	if f := fileformat.OfContent(start); err == nil && f.Is(fileformat.Archive) {
		return f, nil
	}
	return nil, err
}

// contents returns the files of data in an archive, or the input itself if it is no archive.
func (in *Input) contents(ctx context.Context, o *Options) ([]*Input, error) {
	if s := in.source; s != nil && fileformat.OfEnding(in.name) == fileformat.Tar {
		in.source = nil
		in.reading(s) // FromSource does not look for a compression
	}
	format, err := in.archive(ctx)
	if format == nil {
		if in.source != nil || in.again {
			err = nil // the error recurs when the text is read, with its position
		}
		return []*Input{in}, cmp.Or(err, in.checkNoWorkbook(ctx, o))
	}
	if format == fileformat.Zip || !in.again {
		if _, err := in.Content(ctx, o.Temp); err != nil {
			return nil, err
		}
	}
	var members []archiveMember
	if format == fileformat.Zip {
		members, err = zipMembers(in.source)
	} else {
		members, err = in.tarMembers(ctx)
	}
	if err == nil && format == fileformat.Zip && in.isWorkbook(members) {
		return []*Input{in}, in.convertSheet(ctx, o)
	}
	if err == nil {
		members, err = dataMembers(members)
	}
	if err == nil && o.wantsWorkbook() {
		err = in.checkNoWorkbook(ctx, o)
	}
	if err != nil {
		return nil, err
	}
	var files []*Input
	for _, m := range members {
		if m.err != nil {
			return nil, fmt.Errorf("%q in it %w: unpack the archive with another program", m.name, m.err)
		}
		f := m.input(in.name + "/" + m.name)
		f.copies = in.sharedCopies()
		files = append(files, f)
	}
	return files, nil
}

// input returns the content of a member, which may be compressed once more.
func (m archiveMember) input(name string) *Input {
	in := &Input{name: name, unpacked: true, close: func() error { return nil }}
	if m.size == 0 { // among several files, only a Source is known to be empty
		m.source = strings.NewReader("")
	}
	if m.source != nil {
		return in.reading(m.source)
	}
	in.size, in.again = m.size, true
	in.stream = func(ctx context.Context, read *atomic.Int64) (io.ReadCloser, error) {
		r, err := m.open(ctx)
		if err != nil {
			return nil, err
		}
		text, err := unpack(name, &counter{r: &interrupted{ctx, r}, n: read})
		if err != nil {
			return nil, errors.Join(err, r.Close())
		}
		return readCloser{text, closers{text, r}}, nil
	}
	return in
}

// closers closes several things in turn.
type closers []io.Closer

func (all closers) Close() (err error) {
	for _, c := range all {
		err = errors.Join(err, c.Close())
	}
	return err
}

// dataMembers returns the members that are the table of an archive, in their order: those with the
// extension of a format, or else those that are neither documents nor of other known formats.
func dataMembers(members []archiveMember) ([]archiveMember, error) {
	var names []string
	last := map[string]int{} // a later entry replaces an earlier one
	for i, m := range members {
		name := m.path()
		if err := checkMember(name); err != nil {
			return nil, err
		}
		members[i].name, last[name], names = name, i, append(names, name)
	}
	var data, others []archiveMember
	for i, m := range members {
		switch {
		case last[m.name] != i || m.size == 0 && m.err == nil && !fileformat.IsMember(m.name) || isAuxiliary(m.name):
		case fileformat.IsMember(m.name):
			data = append(data, m)
		case fileformat.OfName(m.name) == nil && !isDocument(m.name):
			others = append(others, m)
		}
	}
	if data == nil {
		data = others
	}
	if data == nil {
		return nil, fmt.Errorf("it is an archive without files of data%s: unpack it to see what it has", fileformat.Hint(names))
	}
	for _, m := range data {
		if formatKey(m.name) != formatKey(data[0].name) {
			return nil, fmt.Errorf("%q in it has another format than %q: unpack the archive, and choose the files", m.name, data[0].name)
		}
	}
	return data, nil
}

// checkMember returns an error if the name of a member shows that its archive is something else
// than a directory of files.
func checkMember(name string) error {
	switch t := fileformat.TableWith(name); {
	case len(name) > maxMemberName:
		return fmt.Errorf("a name in it has more than %d bytes", maxMemberName)
	case name == "xl/workbook.bin":
		return fileformat.XLSB.Refusal()
	case name == "META-INF/manifest.xml":
		return fileformat.ODS.Refusal()
	case t != nil:
		return fmt.Errorf("it has %s: unpack the archive", t.What)
	}
	return nil
}

// isAuxiliary reports whether a member is hidden, or in a directory that programs leave behind.
func isAuxiliary(name string) bool {
	return slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool {
		return strings.HasPrefix(part, ".") || part == "__MACOSX" || part == "_temporary"
	})
}

// isDocument reports whether a member is named like a document about the data.
func isDocument(name string) bool {
	stem, _, _ := strings.Cut(strings.ToLower(path.Base(name)), ".")
	return slices.Contains([]string{"readme", "read_me", "license", "licence", "copying", "notice", "changelog"}, stem)
}

// formatKey returns a key that is equal for the names of files that can be one table.
func formatKey(name string) string {
	switch f := fileformat.OfName(name); {
	case f == nil:
		return strings.Trim(strings.ToLower(path.Ext(fileformat.Uncompressed(name))), ".0123456789")
	case f == fileformat.JSONL:
		return fileformat.JSON.Name
	case f.Is(fileformat.Columnar):
		return fileformat.Parquet.Name
	default:
		return f.Name
	}
}
