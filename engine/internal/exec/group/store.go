package group

import (
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// store has the state that some records keep outside of their words: those of a worker, or of a
// shard. Their handles have its number. One goroutine at a time may change it.
type store struct {
	aggregation *Aggregation
	optional    *key.Account // see Overflow; nil if there is none

	number int
	memory key.Account
	pool   pool
	strs   []*stringHandles // indexed by operand
	keyers map[*extremeNested]*nestedKeyer
	states []aggregate.PortableState // the states of accumulators with their own state type
}

// maxStores is the number of stores that handles can tell apart.
const maxStores = 1 << (64 - poolShift)

// newStore returns an empty store. a.stores must have room for it.
func (a *Aggregation) newStore() *store {
	s := &store{
		aggregation: a, optional: a.optionalAccount(),
		number: int(a.storeCount.Add(1)) - 1,
		memory: key.NewAccount(a.budget, operator, &a.used),
		strs:   make([]*stringHandles, len(a.exprs)),
		keyers: map[*extremeNested]*nestedKeyer{},
	}
	s.pool.slabs.memory = &s.memory
	a.stores[s.number] = s
	return s
}

// usedStores returns all stores by their numbers. No worker may push at the same time.
func (a *Aggregation) usedStores() []*store { return a.stores[:a.storeCount.Load()] }
