package iceberg

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// metadata is a metadata file. It has only the fields that matter to a reader.
type metadata struct {
	Version    int `json:"format-version"`
	Location   string
	Properties struct {
		NameMapping  string `json:"schema.name-mapping.default"`
		KeyID        string `json:"encryption.key-id"`
		MetadataPath string `json:"write.metadata.path"`
	}

	Schemas       []schema
	CurrentSchema int             `json:"current-schema-id"`
	Specs         []partitionSpec `json:"partition-specs"`
	// Version 1 may have only these.
	Schema *schema
	Spec   []partitionField `json:"partition-spec"`

	Current   json.Number `json:"current-snapshot-id"`
	Snapshots []snapshot
	Log       []struct {
		ID     json.Number `json:"snapshot-id"`
		Millis int64       `json:"timestamp-ms"`
	} `json:"snapshot-log"`
	Refs map[string]struct {
		ID   json.Number `json:"snapshot-id"`
		Type string
	}
}

type snapshot struct {
	ID           json.Number `json:"snapshot-id"`
	Schema       *int        `json:"schema-id"`
	ManifestList string      `json:"manifest-list"`
	Manifests    []string    // version 1 may have these in place of ManifestList
	KeyID        string      `json:"key-id"`
}

// Limits of a metadata file: for its uncompressed bytes, and for its JSON values, each of which may
// become a struct.
const (
	maxMetadataBytes  = 128 << 20
	maxMetadataValues = 1 << 22
)

var errEncrypted = lakehouse.Unsupported("encryption")

func readMetadata(s sor.Source) (_ *metadata, err error) {
	var r io.Reader = io.NewSectionReader(s, 0, s.Size())
	var magic [2]byte
	if n, _ := s.ReadAt(magic[:], 0); string(magic[:n]) == "\x1f\x8b" { // the next read reports an error
		if r, err = gzip.NewReader(r); err != nil {
			return nil, err
		}
	}
	text, err := io.ReadAll(io.LimitReader(r, maxMetadataBytes+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxMetadataBytes || bytes.Count(text, []byte(",")) > maxMetadataValues {
		return nil, fmt.Errorf("it has more than %d MB or %d values: expire old snapshots", maxMetadataBytes>>20, maxMetadataValues)
	}
	m := &metadata{}
	switch err = json.Unmarshal(text, m); {
	case m.Version > 3:
		return nil, lakehouse.Unsupported(fmt.Sprintf("version %d of the format", m.Version))
	case err != nil:
		return nil, fmt.Errorf("it is not the metadata of a table: %w", err)
	case m.Version < 1 || m.Schemas == nil && m.Schema == nil:
		return nil, errors.New("it is not the metadata of a table: it has no format-version or no schema")
	case m.Properties.KeyID != "":
		return nil, errEncrypted
	case m.Schemas == nil:
		m.Schemas, m.CurrentSchema = []schema{*m.Schema}, m.Schema.ID
	}
	if m.Specs == nil {
		m.Specs = []partitionSpec{{Fields: m.Spec}}
	}
	return m, nil
}

// choose returns the snapshot that the options ask for, and the id of its schema. The snapshot is
// nil if the table has never had rows.
func (m *metadata) choose(o readoptions.Table) (_ *snapshot, schemaID int, err error) {
	id := json.Number(o.Snapshot)
	ref, isRef := m.Refs[o.Snapshot]
	past := true // time travel uses the snapshot's own schema
	switch {
	case o.Time != "":
		if id, err = m.currentAt(o.Time); err != nil {
			return nil, 0, err
		}
	case o.Snapshot == "" && (m.Current == "" || m.Current == "-1"):
		return nil, m.CurrentSchema, nil
	case o.Snapshot == "":
		id, past = m.Current, false
	case isRef:
		id, past = ref.ID, ref.Type != "branch"
	case strings.Trim(o.Snapshot, "-0123456789") != "":
		return nil, 0, fmt.Errorf("it has no branch or tag %q", o.Snapshot)
	}
	i := slices.IndexFunc(m.Snapshots, func(s snapshot) bool { return s.ID == id })
	if i < 0 {
		return nil, 0, fmt.Errorf("it has no snapshot with the id %s%s", id, m.latest())
	}
	s := &m.Snapshots[i]
	if past && s.Schema != nil {
		return s, *s.Schema, nil
	}
	return s, m.CurrentSchema, nil
}

// latest names the last snapshots, for the end of a message.
func (m *metadata) latest() string {
	var names []string
	for _, e := range slices.Backward(m.Log[max(len(m.Log)-3, 0):]) {
		names = append(names, fmt.Sprintf("%s (%s)", e.ID, timeText(e.Millis)))
	}
	if names == nil {
		return ""
	}
	return "; the latest: " + strings.Join(names, ", ")
}

func timeText(millis int64) string {
	return time.UnixMilli(millis).UTC().Format(time.DateTime + ".999")
}

// currentAt returns the id of the snapshot that was the current one at a time.
func (m *metadata) currentAt(text string) (json.Number, error) {
	at, _ := sqltype.Timestamp.Time(text) // the parser has checked it
	for _, e := range slices.Backward(m.Log) {
		if e.Millis <= time.Unix(at.Sec, int64(at.Nano)).UnixMilli() {
			return e.ID, nil
		}
	}
	if len(m.Log) == 0 {
		return "", errors.New("it has no log of its snapshots, so none can be found by time")
	}
	return "", fmt.Errorf("it has no snapshot as old as %s; its log begins at %s UTC", text, timeText(m.Log[0].Millis))
}

// chooseFile returns the metadata file that is named, else that of version-hint.text, else the one
// with the highest number.
func chooseFile(
	finder *lakehouse.Finder, root string, files []string, name string,
) (file string, warnings []string, err error) {
	if i := slices.IndexFunc(files, func(f string) bool { return path.Base(filepath.ToSlash(f)) == name }); i >= 0 {
		return files[i], nil, nil
	}
	versions := newVersions(files)
	if name != "" {
		file, err = versions.find(name)
		return file, nil, err
	}
	if name, err = readHint(finder, root); err != nil {
		return "", nil, err
	}
	if n, err := strconv.Atoi(name); err == nil {
		// Such a table commits by creating the next file, and writes the hint afterwards.
		for ; versions.byName["v"+strconv.Itoa(n+1)] != nil; n++ {
			name = "v" + strconv.Itoa(n+1)
		}
	}
	if name == "" && len(files) == 1 {
		return files[0], nil, nil
	}
	file, err = versions.find(cmp.Or(name, strconv.Itoa(versions.highest)))
	if err == nil && name == "" && !strings.HasPrefix(path.Base(file), "v") {
		warnings = []string{fmt.Sprintf("%s: read %s, which has the highest number; only the table's catalogue knows whether it was committed",
			objstore.Name(root), path.Base(file))}
	}
	return file, warnings, err
}

// highestFile returns the metadata file with the highest number, or "" if there is not just one.
func highestFile(files []string) string {
	versions := newVersions(files)
	file, _ := versions.find(strconv.Itoa(versions.highest))
	return file
}

// readHint returns the content of version-hint.text, or "" if there is none.
func readHint(finder *lakehouse.Finder, root string) (hint string, err error) {
	files, err := finder.List(root+"/metadata", "version-hint.text")
	if err != nil || files == nil {
		return "", err
	}
	err = finder.WithFile(lakehouse.Stored{Path: files[0]}, func(s sor.Source) error {
		text, err := io.ReadAll(io.NewSectionReader(s, 0, min(s.Size(), 256)))
		hint = strings.TrimSpace(string(text))
		return err
	})
	if errors.Is(err, fs.ErrNotExist) { // a writer replaces it
		err = nil
	}
	return hint, err
}

// versions has the metadata files of a table, such as v7.metadata.json or 00007-UUID.metadata.json.
type versions struct {
	byName  map[string][]string // files by name, with and without extensions, and by version number
	highest int
}

func newVersions(files []string) versions {
	v := versions{byName: map[string][]string{}}
	for _, file := range files {
		stem, ok := strings.CutSuffix(strings.TrimSuffix(path.Base(file), ".gz"), ".metadata.json")
		if !ok { // a checksum, or a temporary file
			continue
		}
		stem = strings.TrimSuffix(stem, ".gz")
		names := []string{path.Base(file), stem}
		digits, _, _ := strings.Cut(strings.TrimPrefix(stem, "v"), "-")
		if n, err := strconv.Atoi(digits); err == nil && !sqltype.IsUsualUUID(stem) {
			names, v.highest = append(names, strconv.Itoa(n)), max(v.highest, n)
		}
		for _, name := range slices.Compact(names) {
			v.byName[name] = append(v.byName[name], file)
		}
	}
	return v
}

func (v versions) find(name string) (string, error) {
	files := v.byName["v"+name]
	if files == nil {
		files = v.byName[name]
	}
	switch len(files) {
	case 0:
		return "", fmt.Errorf("it has no metadata file of the version %q: iceberg_scan also takes the path of one", name)
	case 1:
		return files[0], nil
	}
	return "", fmt.Errorf("both %s and %s have the version %s: give iceberg_scan the path of one, or attach the catalogue",
		path.Base(files[0]), path.Base(files[1]), name)
}
