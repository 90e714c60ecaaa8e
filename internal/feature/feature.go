package feature

// Feature is something that a node may use only with nodes that have it, too. Its number is neither
// stored nor sent.
type Feature int

// The features, oldest first.
const (
	NativeTimes       Feature = iota // date functions take numbers, and not only strings
	Log                              // the commit log is replicated
	NativeParsers                    // STRPTIME and its relatives return numbers
	BlockDicts                       // the blocks of an exchange have dictionaries of their own
	EvenParts                        // the chunks of a local data frame are spread evenly, and not by their numbers
	TaggedFields                     // manifests and records of the log have the fields of format 12
	FullTypes                        // plans have enums, 38 digits everywhere, and functions marked Protocol8
	KeptOrigins                      // the mark of a recovered segment keeps its origin
	Vitals                           // nodes tell their time and the state of their disks
	RetainZone                       // retention reads local times in the zone of their table
	Quotients                        // plans correct the rounding errors of quotients of decimals
	TaggedProvisional                // provisional changes have tagged fields in place of JSON

	Count // the number of features
)
