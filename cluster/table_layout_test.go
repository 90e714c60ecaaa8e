package cluster

// The layout of a directory, as tests expect it on disk. These are not the constants of package
// storage, so that a change there is noticed.
const (
	nodeFile    = "eau2.node"
	nodeCopy    = "eau2.node.copy"
	lockFile    = "eau2.lock"
	membersFile = "eau2.members"
	entrySuffix = ".table"
	packSuffix  = ".pack"
	firstPack   = "-0.pack"
	valueSuffix = ".value"
	temporary   = ".tmp"

	nodeTitle    = "eau2 store"
	packAlign    = 64
	idLen        = 26
	valueNameLen = 40
)
