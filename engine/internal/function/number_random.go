package function

import (
	"math"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// randomStep is what the state of SplitMix64 grows by for each number.
const randomStep = 0x9e3779b97f4a7c15

// Generator is the sequence of random numbers of a session that calls SETSEED. Any number of
// goroutines may use it. Its functions have no name in the table, so no other node runs them.
type Generator struct {
	Rand, SetSeed *Func
	state         atomic.Uint64
}

// NewGenerator returns a Generator that begins at some state.
func NewGenerator(state uint64) *Generator {
	g := new(Generator)
	g.state.Store(state)
	g.Rand = &Func{Name: "RAND", Class: classNumeric, Usage: "RAND()", Varies: PerRow,
		Overloads: overloads(Overload{Result: column.Float, Eval: g.draw})}
	g.SetSeed = &Func{Name: "SETSEED", Class: classNumeric, Usage: "SETSEED(x)", Varies: PerRow, HasSideEffects: true, Partial: true,
		Overloads: overloads(try1(g.seed))}
	return g
}

func (g *Generator) draw(_ []*vector.Vec, out *vector.Vec) error {
	way := randomStep * uint64(len(out.Float))
	fillRandom(out.Float, g.state.Add(way)-way)
	return nil
}

var errSeed = sqlstate.New(sqlstate.InvalidParameterValue, "the seed must be from -1 to 1")

func (g *Generator) seed(x float64) (string, error) {
	if x < -1 || x > 1 {
		return "", errSeed
	}
	g.state.Store(math.Float64bits(x + 0))
	return "", errAbsent
}
