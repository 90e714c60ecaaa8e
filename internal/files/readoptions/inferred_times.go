package readoptions

import (
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// InferredTimes has what the values of a text show of the times in its columns of strings.
type InferredTimes struct {
	Profiles []times.Profile // by column; zero for those whose kind is known, or not needed
	Order    times.Order     // that of the option dates, or 0
}

// Profile returns that of a column.
func (t InferredTimes) Profile(col int) times.Profile {
	if col >= len(t.Profiles) {
		return times.Profile{}
	}
	return t.Profiles[col]
}

// Kind returns the kind of a column. ok is false if no value decides it.
func (t InferredTimes) Kind(col int) (k sqltype.Kind, ok bool) {
	p := t.Profile(col)
	return sqltype.KindOfProfile(p, t.Order), len(p.First) > 0
}
