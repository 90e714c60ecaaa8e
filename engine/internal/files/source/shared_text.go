package source

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// Before a query on shared text files is bound for the last time, the nodes survey them: each
// parses its ranges, and all get the statistics of all. So types, kinds and bounds are facts when
// the plan is made, and no row is returned from a file that only one node can read properly.

// kindSurvey is the request to answer a surveyRequest, with the statistics of its Ranges.
const kindSurvey = "survey files"

type surveyRequest struct {
	ID     string
	Ranges []int
	Stats  []byte // the statistics of all ranges, once known; the answer then has the suspects
}

const (
	rangeBytes = 8 << 20 // the largest size of a range
	rangeUnit  = 48      // divides the number of ranges, so that most clusters get equal shares
)

// textLayout is what the coordinator knows about a version of some text files without a survey.
type textLayout struct {
	version uint64
	size    int64
	schema  *sor.Schema
	report  *sor.Report // has no rows, but the columns and the warnings about the whole
}

// layoutOf infers the schema from the rows of a sample, or from all. It returns nil if the files
// cannot be read in ranges.
func (c *Cache) layoutOf(ctx context.Context, s *sample, version uint64, all bool) *textLayout {
	in, err := c.openText(ctx, s.fileSet, version)
	if err != nil {
		return nil
	}
	l, _ := in.layout(ctx, s, all) // the node that reads all will report an error
	if l != nil {
		l.version = version
	}
	return l
}

// layout is layoutOf for the open files, without a version.
func (in *text) layout(ctx context.Context, s *sample, all bool) (_ *textLayout, err error) {
	l, o := &textLayout{size: in.size}, in.options
	o.Use = (&sor.Use{First: int(s.first)})
	if all {
		o.Sample = -1
	}
	l.schema, err = in.Schema(ctx, o)
	if err != nil || l.schema.Layout.Absent != nil || l.schema.Layout.OpenRows && l.schema.First {
		return nil, err
	}
	l.schema.Layout.OpenRows = false // a guess does not count; a range fails if its last row does not end
	o.Schema, o.From = l.schema, l.size
	if l.report, _, err = in.Read(ctx, o, nil); err != nil {
		return nil, err
	}
	//lint:ignore SA1019 Kind reads it, and without rows every column would seem nested
	l.report.Nested = nil
	return l, nil
}

// rangeSize returns the largest size of a range, which must become a single chunk.
func (c *Cache) rangeSize(l *textLayout) int64 {
	return min(rangeBytes, c.loader.Runner.Memory.Limit()/8, l.schema.RowBytes*column.ChunkRows)
}

// shareText returns a table with some columns of the files of a sample, and their losses. It
// returns nil if one node must read them, which will also report any error.
func (c *Cache) shareText(ctx context.Context, s *sample, cols []int) (*textTable, *losses) {
	key, _ := s.key() // the sample has had one
	known, version := &c.entry(key, s.path, s.stamp).layout, versionOf(s.path, nil)
	l := known.Load()
	if l == nil || l.version != version {
		l = c.layoutOf(ctx, s, version, false)
	}
	for tries := 0; l != nil && tries < 3; tries++ {
		known.Store(l)
		d, step := describeText(s.fileSet, cols), c.rangeSize(l)
		d.Schema, d.Fields, d.Size, d.Ranges = l.schema, l.report.Fields, l.size, int(l.size/(step*rangeUnit+1)+1)*rangeUnit
		switch t, err := c.survey(ctx, s.path, description{ID: newID(), Path: s.name(), Version: version, Text: d}); {
		case err == nil:
			if t.decideKinds(ctx, s, l.report) != nil {
				return nil, nil
			}
			report := *l.report
			report.Suspects = t.suspects
			return t, &losses{report: &report}
		case errors.Is(err, sor.ErrWider) && l.schema.First:
			l = c.layoutOf(ctx, s, version, true)
		case !errors.Is(err, cluster.ErrUnavailable):
			return nil, nil
		}
	}
	return nil, nil
}

// survey shares the table of a description, and gives it its statistics on all nodes.
func (c *Cache) survey(ctx context.Context, path string, d description) (*textTable, error) {
	t, err := c.newTextTable(ctx, path, d)
	if err != nil {
		return nil, err
	} else if t.readers, err = c.share(ctx, d, t); err != nil {
		return nil, err
	}
	requests := make([]surveyRequest, len(t.readers))
	for r, node := range t.owners(t.readers) {
		requests[node].Ranges = append(requests[node].Ranges, r)
	}
	stats, err := t.ask(ctx, requests)
	if err != nil {
		return nil, err
	}
	for i := range requests {
		requests[i].Stats = stats
	}
	suspects, err := t.ask(ctx, requests)
	if err != nil {
		return nil, err
	}
	return t, t.setSuspects(ctx, suspects)
}

// answerWider is the answer to a survey that has ended with sor.ErrWider. It is part of the
// protocol.
const answerWider = "a row does not fit the types of the first rows"

// ask sends each reader its request, and returns all answers.
func (t *textTable) ask(ctx context.Context, requests []surveyRequest) ([]byte, error) {
	answers, node := make([][]byte, len(requests)), t.cache.loader.Runner.Node
	g, ctx := task.WithContext(ctx)
	for i, m := range t.readers {
		requests[i].ID = t.id
		request, out := cluster.Encode(requests[i]), func(b []byte) error {
			answers[i] = append(answers[i], b...)
			if string(b) == answerWider {
				return sor.ErrWider
			}
			return nil
		}
		g.Go(func() error {
			if m.ID == node.ID() {
				return t.cache.serveSurvey(ctx, request, out)
			}
			return node.Fetch(ctx, m, kindSurvey, request, out)
		})
	}
	err := g.Wait()
	return slices.Concat(answers...), err
}

func (c *Cache) serveSurvey(ctx context.Context, request []byte, out func([]byte) error) error {
	var q surveyRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	found, _ := c.shared.Load(q.ID)
	t, ok := found.(*textTable)
	if !ok || slices.ContainsFunc(q.Ranges, func(r int) bool { return r < 0 || r >= t.Chunks() }) {
		return cluster.ErrGarbled
	} else if q.Stats != nil {
		if err := t.setStats(q.Stats); err != nil {
			return err
		}
		return t.sendSuspects(q.Ranges, out)
	}
	stats, err := t.statsOf(ctx, q.Ranges)
	if errors.Is(err, sor.ErrWider) {
		return out([]byte(answerWider))
	} else if err != nil || len(stats) == 0 {
		return err
	}
	var answer []byte
	for i, r := range q.Ranges {
		answer = binary.AppendUvarint(answer, uint64(r))
		for _, s := range stats[i] {
			answer = appendStats(answer, s)
		}
	}
	return out(answer)
}

// statsOf parses some ranges, and returns for each the statistics of t.cols.
func (t *textTable) statsOf(ctx context.Context, ranges []int) ([][]column.Stats, error) {
	stats := make([][]column.Stats, len(ranges))
	g, ctx := task.WithContext(ctx)
	o := t.cache.loader.Runner.Options(ctx)
	g.SetLimit(schedule.Workers(o.ThreadCount(), o.Memory.Limit(), t.WorkerBytes(t.cols, o.Memory.Limit())))
	remote := t.planSurvey(ctx, ranges, o.Memory)
	defer remote.Close()
	for i, r := range ranges {
		g.Go(func() error {
			remote.Begin(i)
			defer remote.End(i)
			columns, err := t.read(ctx, r, false)
			for _, col := range columns {
				stats[i] = append(stats[i], col.stats)
			}
			return err
		})
	}
	return stats, g.Wait()
}

// planSurvey returns a plan with a step for each of some ranges, or nil for local files.
func (t *textTable) planSurvey(ctx context.Context, ranges []int, memory prefetch.Memory) *prefetch.Plan {
	if !t.IsRemote() {
		return nil
	}
	return prefetch.NewPlan(ctx, len(ranges), func(i int) []prefetch.Range {
		if !slices.ContainsFunc(t.cols, func(col int) bool { return t.parsed.get(ranges[i], col).stats.Rows == 0 }) {
			return nil
		}
		return t.AppendRanges(nil, ranges[i], 0, 0)
	}, prefetch.Options{Memory: memory})
}

func appendStats(b []byte, s column.Stats) []byte {
	for _, n := range [...]int64{s.Rows, s.Nulls, s.Distinct, int64(s.Time)} {
		b = binary.AppendUvarint(b, uint64(n))
	}
	for _, v := range [...]column.Value{s.Min, s.Max} {
		b = codec.AppendFlag(b, v.Valid)
		if v.Valid {
			b = aggregate.AppendValue(b, v)
		}
	}
	return s.Times.Append(codec.AppendFlag(b, s.Loose))
}

func readBound(r *codec.Reader, t column.Type) column.Value {
	if !r.Flag() {
		return column.Null(t)
	}
	v := aggregate.ReadValue(r)
	if v.Type != t {
		r.Fail(cluster.ErrGarbled)
	}
	return v
}

// setStats reads the answers of all nodes to a survey.
func (t *textTable) setStats(b []byte) error {
	r, all := &codec.Reader{B: b}, make([][]column.Stats, t.Chunks())
	for i := 0; i < len(all) && r.Err == nil; i++ {
		stats := &all[r.Count(len(all)-1)]
		for _, col := range t.cols {
			typ := t.fields[col].Type
			*stats = append(*stats, column.Stats{Rows: int64(r.Count(2 * column.ChunkRows)), Nulls: r.Size(), Distinct: r.Size(),
				Time: column.TimeForm(r.Count(math.MaxUint8)), Min: readBound(r, typ), Max: readBound(r, typ), Loose: r.Flag(), Times: times.ReadNotes(r)})
		}
	}
	if r.End() != nil || slices.ContainsFunc(all, func(s []column.Stats) bool { return s == nil }) {
		return cluster.ErrGarbled
	}
	t.stats = all
	return nil
}

// Spreads is false for the ranges of a share, which only this node reads.
func (t *textTable) Spreads(*plan.Scan) bool { return t.id != "" }

// Assign gives each range to the node that has surveyed it.
func (t *textTable) Assign(chunks []int, nodes []cluster.Member) []int {
	return pick(t.owners(nodes), chunks)
}

func (t *textTable) owners(nodes []cluster.Member) []int {
	return assign(t.Name(), (&plan.Scan{Table: t}).ChunkList(), func(int) int { return 1 }, nodes)
}
