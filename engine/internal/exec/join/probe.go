package join

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Prober finds the matches of probe rows, for one worker.
type Prober struct {
	j                     *Join
	push                  func(*vector.Batch) error
	search                search
	on, test              *eval.Evaluator // the conditions for this batch's candidates
	residual, beyondRange *eval.Evaluator // what on may be
	matched               bitmap          // build rows that had a match; nil if nobody needs them
	room                  *vector.Room    // memory for strings in the keys
	pairRoom              *vector.Room    // memory for strings in the conditions

	p, k  []int32      // candidates, and then matches: numbers of probe and of build rows
	at    int          // the next candidate to look at
	found []bool       // probe rows that had a match
	null  []bool       // mark join: probe rows with a match for which Test is NULL
	pairs vector.Batch // candidates with the columns of both sides
	part  vector.Batch // the pairs for which on is true
	out   vector.Batch
	rows  []int32
	mark  vector.Vec

	between interleaver
}

var errSecondRow = sqlstate.New(sqlstate.CardinalityViolation, "a subquery used as a value returned more than one row: use LIMIT 1 or an aggregate")

// zeros selects the first row for a whole batch. It never changes.
var zeros = make([]int32, vector.Size)

func (j *Join) newProber() *Prober {
	p := &Prober{}
	p.room, p.pairRoom = vector.NewRoom(j.memory, p.probe), vector.NewRoom(j.memory, p.match)
	if j.on != nil {
		p.residual = j.on.New()
	}
	if j.test != nil {
		p.test = j.test.New()
	}
	return p
}

// Prober returns the Prober of worker w, which passes its rows to push.
func (j *Join) Prober(w int, push func(*vector.Batch) error) *Prober {
	if j.probers[w] == nil {
		j.probers[w] = j.newProber()
	}
	p := j.probers[w]
	if p.j != j || j.matched != nil { // a search may remember which build rows have matched
		p.search, p.beyondRange = j.index.search(&j.builders[w].memory), nil
		if j.beyondRange != nil {
			p.beyondRange = j.beyondRange.New()
		}
	}
	p.j, p.push = j, push
	if j.matched != nil {
		p.matched = newBitmap(j.build.Len())
		j.matched[w] = p.matched
	}
	switch s := p.search.(type) {
	case *crossSearch:
		s.byBuildRow = s.build == 1 || p.inner() && !j.Interleave
	case *rangeSearch:
		s.inOrder = j.Interleave && j.node.Kind == plan.Inner
		if !p.inner() {
			s.matched = p.matched
			collides := s.keys != nil && len(s.keys.keys) > 0
			s.onlyFirst = len(s.index.bounds) == 1 && !collides && s.nearest == nil && p.matched == nil && p.beyondRange == nil && p.test == nil
		}
	}
	return p
}

// Push finds the matches of the rows of b, and passes on the rows of the result that they decide.
func (p *Prober) Push(b *vector.Batch) error { return p.room.Run(b) }

// Forget drops the references to the last rows, which may be those of a join that has ended.
func (p *Prober) Forget() {
	p.pairs.Forget()
	p.out.Forget()
}

func (p *Prober) probe(b *vector.Batch) error {
	if err := p.search.begin(b); err != nil {
		return err
	}
	p.found, p.null = key.Resize(p.found, b.Len()), key.Resize(p.null, b.Len())
	clear(p.found)
	clear(p.null)
	p.between.probe, p.between.next = b, 0
	p.on = p.residual
	oneIsEnough := !p.inner() && p.matched == nil
	switch s := p.search.(type) {
	case *uniqueSearch:
		if p.j.onlyGuards {
			p.on = nil
		}
	case *keySearch:
		if !p.inner() && p.on == nil && p.test == nil {
			s.skipRepeats(p.matched)
			oneIsEnough = false
		}
	case *rangeSearch:
		if s.narrowed {
			p.on = p.beyondRange
		}
		if s.narrowed && s.nearest != nil {
			s.markNearest(p.found)
			return p.emitByMatch(b)
		}
	}
	var err error
	if s, ok := p.search.(spanSearch); ok && oneIsEnough {
		err = s.untilFound(p.found, func() error { return p.drain(b) })
	} else {
		err = p.drain(b)
	}
	if err != nil {
		return err
	}
	return p.emitByMatch(b)
}

// drain looks at all candidates that the search has left.
func (p *Prober) drain(b *vector.Batch) error {
	for {
		p.p, p.k = key.Resize(p.p, vector.Size+slack)[:vector.Size], key.Resize(p.k, vector.Size+slack)[:vector.Size]
		n := p.search.next(p.p, p.k)
		if n == 0 && b.Stop != nil {
			return b.Stop() // a rangeSearch gives up if that fails
		}
		if n == 0 {
			return nil
		}
		p.p, p.k = p.p[:n], p.k[:n]
		if err := p.matchCandidates(b); err != nil {
			return err
		}
	}
}

// matchCandidates finds out which candidates match, and passes on the rows of an Inner or a Single.
func (p *Prober) matchCandidates(b *vector.Batch) error {
	if b.Stop != nil {
		if err := b.Stop(); err != nil {
			return err
		}
	}
	if !p.inner() && p.on == nil && p.test == nil {
		return p.recordMatches(p.p, p.k, nil)
	}
	probe := p.p
	if isEach(probe, b.Len()) {
		probe = nil
	}
	p.j.combine(&p.pairs, b, probe, p.j.build, p.k)
	p.pairs.Seq, p.pairs.Stop, p.pairs.Place = b.Seq, b.Stop, b.Place
	p.at = 0
	return p.pairRoom.Run(&p.pairs)
}

// inner reports whether the result has pairs of rows.
func (p *Prober) inner() bool { return p.j.node.Kind == plan.Inner || p.j.node.Kind == plan.Single }

// match looks at the next candidates, which are the rows of pairs.
func (p *Prober) match(pairs *vector.Batch) error {
	rows, build := p.p[p.at:p.at+pairs.Len()], p.k[p.at:p.at+pairs.Len()]
	var sel []int32
	if p.on != nil {
		var err error
		if sel, err = p.on.Filter(pairs); err != nil {
			return err
		}
		if len(sel) < pairs.Len() {
			p.part.Sub(pairs, sel)
			pairs = &p.part
		}
	}
	var test *vector.Vec
	if p.test != nil && pairs.Len() > 0 {
		var err error
		if test, err = p.test.Eval(pairs); err != nil {
			return err
		}
	}
	p.at += len(rows) // ErrRoom can no longer cause a retry
	if p.on != nil {
		for i, s := range sel {
			rows[i], build[i] = rows[s], build[s]
		}
		rows, build = rows[:len(sel)], build[:len(sel)]
	}
	if len(rows) == 0 {
		return nil
	}
	if test == nil {
		return p.recordMatches(rows, build, pairs)
	}
	for i, r := range rows {
		null := test.IsNull(i)
		p.null[r] = p.null[r] || null
		p.found[r] = p.found[r] || !null && test.Bool[i]
	}
	return nil
}

// recordMatches notes that rows match, and passes on their pairs if the result has them.
func (p *Prober) recordMatches(rows, build []int32, pairs *vector.Batch) error {
	kind := p.j.node.Kind
	_, unique := p.search.(*uniqueSearch)
	if kind != plan.Inner && (kind != plan.Single || !unique) || p.j.node.PreservesProbe() {
		for _, r := range rows {
			if kind == plan.Single && p.found[r] && !p.j.node.BuildLeft {
				return errSecondRow
			}
			p.found[r] = true
		}
	}
	if p.matched != nil {
		for _, k := range build {
			if kind == plan.Single && p.matched.has(int(k)) {
				return errSecondRow
			}
			p.matched.set(int(k))
		}
	}
	switch {
	case !p.inner():
		return nil
	case p.j.Interleave && p.j.node.PreservesProbe():
		return p.interleave(rows, build, pairs)
	}
	return p.push(pairs)
}

// isEach reports whether rows are the numbers of n rows in their order.
func isEach(rows []int32, n int) bool {
	return len(rows) == n && (n == vector.Size && *(*[vector.Size]int32)(rows) == each || slices.Equal(rows, each[:n]))
}

var each = [vector.Size]int32(vector.Range(0, vector.Size))

// emitByMatch passes on the rows of b that are part of the result because they are matched or
// unmatched (semi, anti and outer joins).
func (p *Prober) emitByMatch(b *vector.Batch) error {
	n := p.j.node
	switch {
	case n.Kind == plan.Mark:
		return p.emitMarked(b)
	case (n.Kind == plan.Semi || n.Kind == plan.Anti) && !n.BuildLeft:
		if p.rows = rowsWhere(p.rows, p.found, n.Kind == plan.Semi); len(p.rows) == 0 {
			return nil
		}
		b.Select(p.rows)
		return p.push(b)
	case !p.j.node.PreservesProbe():
		return nil
	}
	if p.rows = rowsWhere(p.rows, p.found, false); len(p.rows) == 0 {
		return nil
	}
	_, missing := p.j.missingSides()
	p.j.combine(&p.out, b, p.rows, missing, zeros[:len(p.rows)])
	p.out.Seq, p.out.Stop, p.out.Place = b.Seq, b.Stop, b.Place
	return p.push(&p.out)
}

// emitMarked passes on the rows of b with the result of a mark join.
func (p *Prober) emitMarked(b *vector.Batch) error {
	p.mark.Reset(column.Bool, b.Len())
	copy(p.mark.Bool, p.found)
	for i, null := range p.null {
		if null && !p.found[i] {
			p.mark.SetNull(i)
		}
	}
	width := b.Width()
	cols, from := make([]*vector.Vec, width+1), make([]int, width+1)
	for i := range width {
		from[i] = i
	}
	cols[width] = &p.mark
	p.out.Project(b, cols, from)
	return p.push(&p.out)
}

// rowsWhere returns the numbers of the rows for which found is want, in the memory of rows.
func rowsWhere(rows []int32, found []bool, want bool) []int32 {
	rows = key.Resize(rows, len(found))
	n := 0
	flip := uint8(1)
	if want {
		flip = 0
	}
	for i, f := range vector.BoolBytes(found) {
		rows[n] = int32(i)
		n += int(f ^ flip)
	}
	return rows[:n]
}
