package cluster

import (
	"slices"

	"github.com/eau2db/eau2/internal/feature"
)

// firstProtocol has the protocol with which each feature came. When oldestProtocol reaches that,
// remove the feature, and the code for the nodes that lack it. Log and TaggedFields stay, because
// they start only once all nodes have been up together, and a Mesh may never have a log.
var firstProtocol = [feature.Count]byte{
	feature.Log:           7,
	feature.TaggedFields:  8,
	feature.KeptOrigins:   9,
	feature.Vitals:        9,
	feature.RetainZone:    9,
	feature.StoredFilters: 9,
	feature.FileCasts:     9,
	feature.SharedChanges: 9,
	feature.DenseStates:   9,
	feature.PatchHomes:    9,
	feature.Balancing:     9,
	feature.SharedFiles:   9,
	feature.IngestFields:  9,
}

// AnyLacks reports whether one of the members runs a release without a feature. It is for package
// engine; other programs can compare Member.Protocol.
func AnyLacks(members []Member, f feature.Feature) bool {
	return slices.ContainsFunc(members, func(m Member) bool { return m.lacks(f) })
}

func (m Member) lacks(f feature.Feature) bool { return m.isBefore(firstProtocol[f]) }

// isBefore reports whether m speaks an older protocol. A member that names none runs this program.
func (m Member) isBefore(protocol byte) bool { return m.Protocol != 0 && m.Protocol < protocol }
