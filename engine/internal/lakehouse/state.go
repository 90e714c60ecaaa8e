package lakehouse

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
)

// action is a line of a commit. It has only the fields that matter to a reader.
type action struct {
	Add, Remove *addFile
	MetaData    *metadata
	Protocol    *protocol
}

type addFile struct {
	Path            string
	PartitionValues map[string]string // "" is NULL
	DeletionVector  *deletionVector

	order int // among all files that were added
}

type deletionVector struct {
	StorageType, PathOrInlineDv string
	Offset, Cardinality         int64
}

type metadata struct {
	Format           struct{ Provider string }
	SchemaString     string
	PartitionColumns []string
	Configuration    map[string]string
}

type protocol struct {
	MinReaderVersion int
	ReaderFeatures   []string
}

// state is the state of a table after the actions so far.
type state struct {
	metadata *metadata
	protocol *protocol
	files    map[fileKey]*addFile
	added    int // files so far
	commit   int // files before the current commit
}

// fileKey identifies a file of a table. A delete adds a path again with a deletion vector.
type fileKey struct {
	path   string
	vector deletionVector
}

// maxFiles limits the memory that a log takes.
const maxFiles = 1 << 20

func (s *state) apply(a *action) error {
	if a.MetaData != nil {
		s.metadata = a.MetaData
	}
	if a.Protocol != nil {
		s.protocol = a.Protocol
	}
	if a.Remove != nil {
		// The actions of a commit have no order, so it cannot remove what it adds.
		if f := s.files[a.Remove.key()]; f != nil && f.order < s.commit {
			delete(s.files, a.Remove.key())
		}
	}
	if a.Add != nil {
		s.files[a.Add.key()], a.Add.order = a.Add, s.added
		s.added++
		if len(s.files) > maxFiles {
			return fmt.Errorf("it has more than %d files", maxFiles)
		}
	}
	return nil
}

func (f *addFile) key() fileKey {
	k := fileKey{path: f.Path}
	if decoded, err := url.PathUnescape(f.Path); err == nil { // some writers do not encode
		k.path = decoded
	}
	if f.DeletionVector != nil {
		k.vector = *f.DeletionVector
		k.vector.Cardinality = 0 // it is not part of the id
	}
	return k
}

// check returns an error if the table needs a feature that eau2 lacks.
func (s *state) check() error {
	switch {
	case s.protocol == nil || s.metadata == nil:
		return errors.New("its log has no protocol or no schema")
	case s.protocol.MinReaderVersion > 3:
		return errFeature(fmt.Sprintf("version %d of the protocol for readers", s.protocol.MinReaderVersion))
	case s.metadata.Format.Provider != "" && s.metadata.Format.Provider != "parquet":
		return errFeature(fmt.Sprintf("files of the format %q", s.metadata.Format.Provider))
	}
	if mode := s.metadata.Configuration["delta.columnMapping.mode"]; mode != "" && !strings.EqualFold(mode, "none") {
		return errFeature("column mapping (columnMapping)")
	}
	for _, feature := range s.protocol.ReaderFeatures {
		switch strings.TrimSuffix(feature, "-preview") {
		case "timestampNtz", "vacuumProtocolCheck":
		case "columnMapping", "deletionVectors", "typeWidening", "variantType", "variantShredding": // refused where they are used
		case "v2Checkpoint":
			return errV2
		default:
			return errFeature(fmt.Sprintf("the feature %q", feature))
		}
	}
	for _, f := range s.files {
		if f.DeletionVector != nil {
			return errFeature("deletion vectors (deletionVectors)")
		}
	}
	return nil
}

var errV2 = errFeature("v2 checkpoints (v2Checkpoint)")

func errFeature(what string) error {
	return fmt.Errorf("it uses %s, which eau2 does not implement: export it as plain Parquet with a program that does", what)
}
