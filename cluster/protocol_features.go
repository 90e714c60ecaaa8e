package cluster

import (
	"slices"

	"github.com/eau2db/eau2/internal/feature"
)

// firstProtocol has the protocol with which each feature came. When oldestProtocol reaches that,
// remove the feature, and the code for the nodes that lack it. Log stays, because it starts only
// once all nodes have been up together, and a Mesh may never have it.
var firstProtocol = [feature.Count]byte{
	feature.Log:      7,
	feature.BuiltIns: 11,
	feature.Activity: 11,
}

// AnyLacks reports whether one of the members runs a release without a feature. It is for package
// engine; other programs can compare Member.Protocol.
func AnyLacks(members []Member, f feature.Feature) bool {
	return slices.ContainsFunc(members, func(m Member) bool { return m.lacks(f) })
}

func (m Member) lacks(f feature.Feature) bool { return m.isBefore(firstProtocol[f]) }

// isBefore reports whether m speaks an older protocol. A member that names none runs this program.
func (m Member) isBefore(protocol byte) bool { return m.Protocol != 0 && m.Protocol < protocol }
