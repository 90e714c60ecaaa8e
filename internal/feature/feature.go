package feature

// Feature is something that a node may use only with nodes that have it, too. Its number is neither
// stored nor sent.
type Feature int

// The features, oldest first.
const (
	Log      Feature = iota // the commit log is replicated
	BuiltIns                // a node runs the built-in flat maps and folds for a coordinator of another build
	Activity                // a node lists all its work, with the locks

	Count // the number of features
)
