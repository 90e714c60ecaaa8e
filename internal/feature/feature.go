package feature

// Feature is something that a node may use only with nodes that have it, too. Its number is neither
// stored nor sent.
type Feature int

// The features, oldest first.
const (
	Log           Feature = iota // the commit log is replicated
	TaggedFields                 // manifests and records of the log have the fields of format 12
	KeptOrigins                  // the mark of a recovered segment keeps its origin
	Vitals                       // nodes tell their time and the state of their disks
	RetainZone                   // retention reads local times in the zone of their table
	StoredFilters                // directories may have format 13
	FileCasts                    // readers of files cast fields to their declared types
	SharedChanges                // nodes read the uncommitted versions of others, and rewrite chunks for them
	DenseStates                  // the dense state of an aggregate travels as arrays
	PatchHomes                   // a patch is only on the homes of its chunk
	Balancing                    // stages hand over chunks, and weight the partitions of a hash
	SharedFiles                  // nodes parse the ranges that a LOAD deals, and encode the rows of a COPY
	IngestFields                 // there are fields for sort keys, loaded files and runs of deleted rows

	Count // the number of features
)
