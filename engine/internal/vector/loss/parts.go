package loss

// The Effect and the Advice for a nested value whose column cannot hold all of a number, a time or
// a text in it.
const (
	PartRounded       = "the type of the column has rounded or cut a part of"
	PartRoundedAdvice = "a CAST to that type does so without a warning"
)
