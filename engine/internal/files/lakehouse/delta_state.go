package lakehouse

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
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
	Size            int64
	PartitionValues map[string]string // "" is NULL
	DeletionVector  *deletionVector
	Stats           string // JSON

	order int // among all files that were added
}

type deletionVector struct {
	StorageType, PathOrInlineDv      string
	Offset, SizeInBytes, Cardinality int64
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
		if len(s.files) > MaxFiles {
			return fmt.Errorf("it has more than %d files", MaxFiles)
		}
	}
	return nil
}

// unescaped returns a path of the log without its percent escapes.
func unescaped(path string) string {
	if decoded, err := url.PathUnescape(path); err == nil { // some writers do not encode
		return decoded
	}
	return path
}

// mappingMode returns how the columns are found in the files: "none", "name" or "id". The table's
// property counts only if its protocol has column mapping.
func (s *state) mappingMode() string {
	if s.protocol.MinReaderVersion != 2 && !slices.Contains(s.protocol.ReaderFeatures, "columnMapping") {
		return "none"
	}
	return s.mappingProperty()
}

func (s *state) mappingProperty() string {
	return cmp.Or(strings.ToLower(s.metadata.Configuration["delta.columnMapping.mode"]), "none")
}

func (f *addFile) key() fileKey {
	k := fileKey{path: unescaped(f.Path)}
	if f.DeletionVector != nil {
		k.vector = *f.DeletionVector
		k.vector.SizeInBytes, k.vector.Cardinality = 0, 0 // the sizes are not part of a vector's id
	}
	return k
}

// check returns an error if the table needs a feature that eau2 lacks.
func (s *state) check() error {
	switch {
	case s.protocol == nil || s.metadata == nil:
		return errors.New("its log has no protocol or no schema")
	case s.protocol.MinReaderVersion > 3:
		return Unsupported(fmt.Sprintf("version %d of the protocol for readers", s.protocol.MinReaderVersion))
	case s.metadata.Format.Provider != "" && s.metadata.Format.Provider != "parquet":
		return Unsupported(fmt.Sprintf("files of the format %q", s.metadata.Format.Provider))
	}
	if mode := s.mappingMode(); mode != "none" && mode != "name" && mode != "id" {
		return Unsupported(fmt.Sprintf("column mapping of the mode %q", mode))
	}
	for _, feature := range s.protocol.ReaderFeatures {
		switch strings.TrimSuffix(feature, "-preview") {
		case "timestampNtz", "vacuumProtocolCheck", "columnMapping", "deletionVectors":
		case "typeWidening", "variantType", "variantShredding": // refused where they are used
		case "v2Checkpoint":
			return errV2
		default:
			return Unsupported(fmt.Sprintf("the feature %q", feature))
		}
	}
	return nil
}

var errV2 = Unsupported("v2 checkpoints (v2Checkpoint)")
