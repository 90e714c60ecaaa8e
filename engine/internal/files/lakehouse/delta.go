package lakehouse

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// readDelta returns a version of the table in root, given the files of its log.
func readDelta(ctx context.Context, finder *Finder, root string, files []string, o readoptions.Table) (*Snapshot, error) {
	if o.Time != "" {
		return nil, errors.New("eau2 finds its versions only by number, and not by time: write AT (VERSION => n)")
	}
	log := newLog(files)
	if o.Snapshot != "" {
		version, err := strconv.ParseInt(o.Snapshot, 10, 64)
		if err != nil || version < 0 || version > log.version {
			return nil, fmt.Errorf("it has no version %s; the latest is %d", o.Snapshot, log.version)
		}
		log.version, log.pointer = version, ""
	}
	state, err := log.replay(ctx, finder)
	if err != nil {
		return nil, err
	}
	s, err := state.snapshot(root)
	if err != nil {
		return nil, err
	}
	s.Delete = func(ctx context.Context, open []*OpenFile, _ func(int64) error) error {
		return applyVectors(ctx, finder, root, open)
	}
	s.DeleteFiles = func(_ context.Context, files []*File) []Stored { return vectorFiles(root, files) }
	s.Commit, s.ID = log.newest, strconv.FormatInt(log.version, 10)
	return s, nil
}

var errOutside = Unsupported("files outside of its folder (a shallow clone)")

func (s *state) snapshot(root string) (*Snapshot, error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	schema, err := parseSchema(s.metadata, s.mappingMode())
	if err != nil {
		return nil, err
	}
	var files []*File
	for _, k := range sorting.Sorted(maps.Keys(s.files), func(a, b fileKey) int { return s.files[a].order - s.files[b].order }) {
		file, ok := Below(root, k.path)
		if !ok {
			return nil, errOutside
		}
		f := &deltaFile{s.files[k], schema, map[int]column.Value{}}
		if err := f.parsePartition(); err != nil {
			return nil, err
		}
		files = append(files, &File{Path: file, Size: f.add.Size, Summary: f, Constants: f.partition})
	}
	return &Snapshot{
		Fields:    schema.fields,
		Warnings:  s.mappingWarnings(root, schema),
		Manifests: []Manifest{{Count: len(files), Read: func(context.Context) ([]*File, error) { return files, nil }}},
	}, nil
}

// mappingWarnings tells of physical names that are ignored, since a writer may have used them.
func (s *state) mappingWarnings(root string, used *deltaSchema) []string {
	if s.mappingMode() == s.mappingProperty() {
		return nil
	}
	mapped, err := parseSchema(s.metadata, s.mappingProperty())
	if err != nil || slices.Equal(mapped.physical, used.physical) {
		return nil
	}
	return []string{objstore.Name(root) + ": its protocol lacks column mapping, so delta.columnMapping.mode " +
		"is ignored; a column that a file has under its physical name is NULL"}
}

func vectorOf(f *File) *deletionVector { return f.Summary.(*deltaFile).add.DeletionVector }

// vectorFiles returns the files with the deletion vectors of some files of the table in root.
func vectorFiles(root string, files []*File) (all []Stored) {
	seen := map[string]bool{"": true}
	for _, f := range files {
		if file, err := vectorOf(f).file(root, f); err == nil && !seen[file] {
			seen[file] = true
			all = append(all, Stored{Path: file})
		}
	}
	return all
}

// applyVectors marks the deleted rows of some files of the table in root.
func applyVectors(ctx context.Context, finder *Finder, root string, files []*OpenFile) error {
	var stored []Vector
	for _, f := range files {
		v := vectorOf(f.File)
		file, err := v.file(root, f.File)
		switch {
		case err != nil || v == nil:
		case file == "":
			err = InFile(f.Path, f.deleteBitmap(decodeZ85(v.PathOrInlineDv), v.Cardinality))
		default:
			stored = append(stored, Vector{f, Stored{Path: file}, v.Offset, v.SizeInBytes + vectorFrame, v.Cardinality})
		}
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
	}
	return finder.DeleteVectors(stored)
}

// file returns where the deletion vector of f is stored, or "" if it is in the log or nil.
func (v *deletionVector) file(root string, f *File) (string, error) {
	if v == nil {
		return "", nil
	}
	name := v.PathOrInlineDv
	switch v.StorageType {
	case "i":
		return "", nil
	case "u":
		prefix := max(len(name)-sqltype.UUIDBytes/4*5, 0)
		id := decodeZ85(name[prefix:])
		if len(id) != sqltype.UUIDBytes {
			return "", InFile(f.Path, errVector)
		}
		name = path.Join(name[:prefix], "deletion_vector_"+string(sqltype.AppendUUID(nil, id))+".bin")
	case "p":
		name = unescaped(name)
	default:
		return "", Unsupported(fmt.Sprintf("deletion vectors of the storage type %q", v.StorageType))
	}
	file, ok := Below(root, name)
	if !ok {
		return "", errOutside
	}
	return file, nil
}

// decodeZ85 returns the bytes of a text in ZeroMQ's base 85, or nil if it is none.
func decodeZ85(text string) (b []byte) {
	const digits = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#"
	n := int64(0)
	for i := range len(text) {
		digit := strings.IndexByte(digits, text[i])
		n = 85*n + int64(digit)
		if digit < 0 || n > math.MaxUint32 || len(text)%5 != 0 {
			return nil
		}
		if i%5 == 4 {
			b, n = binary.BigEndian.AppendUint32(b, uint32(n)), 0
		}
	}
	return b
}
