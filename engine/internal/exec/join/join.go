package join

import (
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// operator is the name of a join in out-of-memory errors.
const operator = "a join"

// Join is a running join.
type Join struct {
	// Interleave lets unmatched probe rows keep their positions among the others, and gives the
	// matches of a row the order of the build side. It must not change while Probers run.
	Interleave bool
	// Reserved says that the build batches refer to rows whose memory the caller has reserved.
	Reserved bool
	// IsPartition says that the join is one of many of a spill. It makes no dictionaries then,
	// because a single row that a later operator keeps would keep one, outside the budget.
	IsPartition bool
	// Reader has all expressions that read the result, or is nil if they are unknown. The strings of
	// build columns that none of them reads may become empty.
	Reader []plan.Expr

	node        *plan.Join
	threads     int
	memory      column.Budget
	taken       atomic.Int64    // bytes of memory
	builders    []builder       // one for each worker
	probers     []*Prober       // each worker's from an earlier round of a recursion, or nil
	unfinished  []*vector.Batch // the build rows, if Finish has failed
	build       *vector.Batch
	index       index
	on, test    *eval.Program // residual conditions for candidates; nil if there are none
	beyondRange *eval.Program // the part of on that a rangeIndex does not decide; may be nil
	onlyGuards  bool          // see plan.Join.ResidualOnlyGuards
	missing     [2]*vector.Batch
	matched     []bitmap // each worker's matched build rows; nil if nobody needs them

	surveysLast          bool        // the survey begins when the number of build rows is known
	survey               *key.Survey // statistics of the keys; nil without keys
	stringIDs            sync.Map    // the key.Encoder.IDs of each build batch
	buildKeys, probeKeys *operands
	equal                []KeyColumns
}

// IsNestedLoop reports whether the join has no equal keys, so a row may meet all of the build side.
func (j *Join) IsNestedLoop() bool {
	keys, _ := j.node.Keys()
	return len(keys) == 0 && j.build != nil && j.build.Len() > 1
}

// New returns a Join that takes its memory from budget, which may be nil.
func New(n *plan.Join, threads int, budget column.Budget) *Join {
	j := &Join{node: n, threads: threads, memory: budget, builders: make([]builder, threads)}
	j.probers = make([]*Prober, threads)
	keys, residual := n.Keys()
	if len(keys) > 0 {
		j.prepareKeys(keys)
	}
	if residual != nil {
		j.on, j.onlyGuards = eval.Prepare(residual), n.ResidualOnlyGuards()
	}
	if n.Test != nil {
		j.test = eval.Prepare(n.Test)
	}
	j.missing = [2]*vector.Batch{nulls(n.Left), nulls(n.Right)}
	for w := range j.builders {
		k := &j.builders[w]
		k.memory = key.NewAccount(budget, operator, &j.taken)
		if j.survey != nil {
			k.enc = j.buildKeys.encoder(&k.memory)
			k.room = vector.NewRoom(budget, func(b *vector.Batch) error { return j.surveyKeys(k, b) })
		}
	}
	return j
}

func (j *Join) prepareKeys(keys []plan.JoinKey) {
	var build, probe []plan.Expr
	var types []column.Type
	var nullSafe []bool
	for i, k := range keys {
		l, r := k.Left, k.Right
		if j.node.BuildLeft {
			l, r = r, l
		}
		build, probe = append(build, r), append(probe, l)
		types, nullSafe = append(types, l.Type()), append(nullSafe, k.NullSafe)
		from, fromPlain := r.(*plan.Column)
		to, toPlain := l.(*plan.Column)
		if fromPlain && toPlain {
			j.equal = append(j.equal, KeyColumns{Build: from.Index, Probe: to.Index, key: i, nullSafe: k.NullSafe})
		}
	}
	j.buildKeys, j.probeKeys = newOperands(build), newOperands(probe)
	j.survey = key.NewSurvey(types, nullSafe)
	// Losses must be counted before rows spill.
	j.surveysLast = slices.Contains(types, column.String) && plan.Reporters(build...) == 0
}

// nulls returns a row of NULLs with the columns of n.
func nulls(n plan.Node) *vector.Batch {
	fields := n.Fields()
	row, ofType := make([]*vector.Vec, len(fields)), map[column.Type]*vector.Vec{}
	for i, f := range fields {
		if ofType[f.Type] == nil {
			ofType[f.Type] = &vector.Vec{}
			ofType[f.Type].Fill(column.Null(f.Type), 1)
		}
		row[i] = ofType[f.Type]
	}
	return vector.NewBatch(1, row)
}

// Sides returns the build side and the probe side.
func Sides(n *plan.Join) (build, probe plan.Node) {
	if n.BuildLeft {
		return n.Left, n.Right
	}
	return n.Right, n.Left
}

// Finish makes the build rows ready for Probers.
func (j *Join) Finish(ctx context.Context) (err error) {
	defer j.stringIDs.Clear()
	all := j.batches()
	defer func() {
		if err != nil {
			j.unfinished = all
		}
	}()
	n := 0
	for _, b := range all {
		n += b.Len()
	}
	if n > math.MaxInt32 {
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "a join cannot keep %d rows at once", n)
	}
	if j.surveysLast {
		if err := j.surveyAll(ctx, all, n); err != nil {
			return err
		}
	}
	narrow, err := j.reserveWidened(all)
	if err != nil {
		return err
	}
	if j.memory != nil && !j.Reserved {
		// Until the index is made, there are two copies of the rows.
		_, build := j.missingSides()
		copied := 8*int64(n)*int64(build.Width()) - narrow
		if err := j.memory.Grow(copied, operator); err != nil {
			return err
		}
		defer j.memory.Shrink(copied)
	}
	if err := j.gather(ctx, all, n); err != nil {
		return err
	}
	if j.survey == nil || j.OnlyFilters() {
		j.index = crossIndex(n)
	} else {
		x, err := j.newHashIndex(ctx, all, n)
		if err != nil {
			return err
		}
		j.index = x
	}
	if err := j.sortIndex(ctx, all, n); err != nil {
		return err
	}
	if j.node.EmitsBuild() {
		if err := j.builders[0].memory.Use(int64(j.threads+1) * int64(n) / 8); err != nil {
			return err
		}
		j.matched = make([]bitmap, j.threads)
	}
	return nil
}

// OnlyFilters reports whether nobody will probe the join, so that it needs no index.
func (j *Join) OnlyFilters() bool { return j.node.OnlyFilters }

// NeedsNoProbe reports whether the result is known to have no more rows than Read returns, whatever
// the rows of the other side are.
func (j *Join) NeedsNoProbe() bool {
	if j.build.Len() > 0 {
		return false
	}
	return !j.node.PreservesProbe() && (j.node.Kind == plan.Inner || j.node.Kind == plan.Semi || j.node.BuildLeft)
}

// KeyColumns are a column of the build rows and one of the probe rows that are equal in a match.
type KeyColumns struct {
	Build, Probe int
	Lo, Hi       int64 // the smallest and the largest build value of an INT
	key          int
	nullSafe     bool
}

// Needed returns the build rows, and the columns that a probe row must share with one of them to
// reach the result. There are none if unmatched probe rows are part of the result.
func (j *Join) Needed() (build *vector.Batch, by []KeyColumns) {
	if j.node.PreservesProbe() {
		return j.build, nil
	}
	for _, k := range j.equal {
		if !k.nullSafe || !j.survey.HasNull(k.key) {
			k.Lo, k.Hi = j.survey.Range(k.key)
			by = append(by, k)
		}
	}
	return j.build, by
}

// missingSides returns the rows of NULLs that stand for a missing row of the probe side, and of
// the build side.
func (j *Join) missingSides() (probe, build *vector.Batch) {
	if j.node.BuildLeft {
		return j.missing[1], j.missing[0]
	}
	return j.missing[0], j.missing[1]
}

// Release releases the memory.
func (j *Join) Release() {
	if j.memory != nil {
		j.memory.Shrink(j.taken.Swap(0))
	}
	j.stringIDs.Clear()
	j.build, j.builders, j.unfinished, j.index, j.matched = nil, nil, nil, nil, nil
}

// combine makes b the rows p of the probe side next to the rows k of the build side.
func (j *Join) combine(b, probe *vector.Batch, p []int32, build *vector.Batch, k []int32) {
	if j.node.BuildLeft {
		b.Join(build, k, probe, p)
	} else {
		b.Join(probe, p, build, k)
	}
}
