package function

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// UnitHasClock returns 1 for the name of a unit of less than a day, and else 0.
var UnitHasClock = withKind("UNIT HAS CLOCK", fn1(func(name string) int64 { return int64(boolByte(IsShortUnit(name))) }))

// stringGroups computes a native form whose units or zones differ from row to row. The rows with
// the same strings get a kernel of their own, for which these are constants.
type stringGroups struct {
	native Overload
	known  map[string]*stringGroup
	used   []*stringGroup // the groups of the current vector
	key    []byte
	args   []*vector.Vec
	out    vector.Vec
}

type stringGroup struct {
	kernel Kernel
	rows   []int32
}

// maxStringGroups is the number of kernels beyond which stringGroups starts anew.
const maxStringGroups = 1 << 10

// byStrings returns a native form with an INT result that needs no constants.
func byStrings(native Overload) Overload {
	o := native
	o.Eval, o.Prepare = nil, func() Kernel { return (&stringGroups{native: native}).eval }
	return o
}

func (s *stringGroups) eval(args []*vector.Vec, out *vector.Vec) error {
	if s.known == nil || len(s.known) > maxStringGroups {
		s.known = map[string]*stringGroup{}
	}
	varies := func(v *vector.Vec) bool { return v.Type == column.String && !v.Const }
	at := slices.IndexFunc(args, varies)
	if out.Len() == 0 {
		return nil
	} else if at < 0 {
		return s.groupOf(args, 0).kernel(args, out)
	}
	var codes []uint32
	if args[at].Dict != nil && !slices.ContainsFunc(args[at+1:], varies) {
		codes = args[at].Code
	}
	s.split(args, codes, out)
	for _, g := range s.used {
		if err := s.evalGroup(g, args, out); err != nil {
			return err
		}
	}
	slices.Sort(out.Lost)
	return nil
}

// split adds the rows that are not NULL to their groups. Rows with equal codes, unless these are
// nil, have equal strings.
func (s *stringGroups) split(args []*vector.Vec, codes []uint32, out *vector.Vec) {
	for _, g := range s.used {
		g.rows = g.rows[:0]
	}
	s.used = s.used[:0]
	var byCode [512]*stringGroup
	for row := range out.Len() {
		var g *stringGroup
		switch {
		case out.IsNull(row):
			continue
		case codes == nil || int(codes[row]) >= len(byCode):
			g = s.groupOf(args, row)
		default:
			if g = byCode[codes[row]]; g == nil {
				g = s.groupOf(args, row)
				byCode[codes[row]] = g
			}
		}
		if len(g.rows) == 0 {
			s.used = append(s.used, g)
		}
		g.rows = append(g.rows, int32(row))
	}
}

func (s *stringGroups) groupOf(args []*vector.Vec, row int) *stringGroup {
	s.key = s.key[:0]
	for _, v := range args {
		if v.Type == column.String {
			s.key = append(append(s.key, v.Text(row)...), 0)
		}
	}
	g := s.known[string(s.key)]
	if g == nil {
		g = &stringGroup{kernel: s.native.Kernel()}
		s.known[string(s.key)] = g
	}
	return g
}

func (s *stringGroups) evalGroup(g *stringGroup, args []*vector.Vec, out *vector.Vec) error {
	for i, v := range args {
		if i == len(s.args) {
			s.args = append(s.args, new(vector.Vec))
		}
		s.args[i].Gather(v, g.rows)
	}
	s.out.Reset(column.Int, len(g.rows))
	if err := g.kernel(s.args, &s.out); err != nil {
		return err
	}
	for i, row := range g.rows {
		out.Int[row] = s.out.Int[i]
	}
	for _, i := range s.out.Lost {
		out.Lose(int(g.rows[i]))
	}
	return nil
}
