package statement

import (
	"math/rand/v2"

	"github.com/eau2db/eau2/engine/internal/function"
)

// Generator implements sql.Session.
func (pl *planner) Generator(create bool) *function.Generator {
	own := &pl.session.set.generator
	if create && own.Load() == nil {
		own.CompareAndSwap(nil, function.NewGenerator(rand.Uint64()))
	}
	return own.Load()
}
