package feature

// Feature is something that a node may use only with nodes that have it, too. Its number is neither
// stored nor sent.
type Feature int

// The features, oldest first.
const (
	Log           Feature = iota // the commit log is replicated
	CommitLock                   // a commit carries over the appends that were logged beside its transaction
	SegmentQuorum                // a node tells of the new segments of all tables
	Spellings                    // a node reads a part of a file as the coordinator has decided for the whole
	Tickets                      // a node schedules a fragment as a part of its statement
	Pushes                       // a node sends small inputs of a stage to their readers, and takes those of others
	ArrayMerge                   // a worker merges a range of the arrays of a GROUP BY
	BuiltIns                     // a node runs the built-in flat maps and folds for a coordinator of another build

	Count // the number of features
)
