package statement

import (
	"math/rand/v2"

	"github.com/eau2db/eau2/engine/internal/function"
)

// Generator implements sql.Session.
func (s *Tables) Generator(create bool) *function.Generator {
	own := &s.session.set.generator
	if create && own.Load() == nil {
		own.CompareAndSwap(nil, function.NewGenerator(rand.Uint64()))
	}
	return own.Load()
}
