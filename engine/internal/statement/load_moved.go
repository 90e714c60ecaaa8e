package statement

import (
	"path/filepath"
	"strings"

	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/internal/tables/loaded"
)

// fingerprint is what a local file keeps when its folder moves, or is mounted elsewhere.
type fingerprint struct {
	name     string // without directories, except those of partitions, whose values are in the rows
	version  loaded.Version
	checksum uint64
}

func fingerprintOf(id string, v loaded.Version, checksum uint64) fingerprint {
	dir, name := filepath.Split(id)
	for part := range strings.SplitSeq(filepath.ToSlash(dir), "/") {
		if strings.Contains(part, "=") {
			name += "/" + part
		}
	}
	return fingerprint{name, v, checksum}
}

// formerPaths returns the recorded paths from which some pending files may have moved. A file that
// is still listed has not.
func formerPaths(had loaded.Files, listed []input.Listed, pending []int) map[fingerprint]string {
	if len(pending) == 0 {
		return nil
	}
	isPending, isListed := map[loaded.Version]bool{}, map[string]bool{}
	for _, i := range pending {
		isPending[listed[i].Version] = true
	}
	for _, f := range listed {
		if isPending[f.Version] {
			isListed[f.ID] = true
		}
	}
	paths := map[fingerprint]string{}
	for id, f := range had.All() {
		if f.Checksum != 0 && isPending[f.Version] && !isListed[id] {
			paths[fingerprintOf(id, f.Version, f.Checksum)] = id
		}
	}
	return paths
}
