package optimize_test

import (
	"fmt"
	"math/rand"
	"reflect"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/tables/summary"
	"github.com/eau2db/eau2/internal/types/times"
)

// longTable has only the statistics of many chunks, and counts how often they are read.
type longTable struct {
	*table
	byColumn  [][]column.Stats
	summaries *summary.Cache
	reads     int
}

func (t *longTable) Chunks() int             { return len(t.byColumn[0]) }
func (t *longTable) Rows() int64             { return 10 * int64(t.Chunks()) }
func (t *longTable) Traits() contract.Traits { return contract.Traits{Summaries: t.summaries} }

func (t *longTable) ChunkRows(int) int {
	t.reads++
	return 10
}

func (t *longTable) ChunkStats(chunk, col int) column.Stats {
	t.reads++
	return t.byColumn[col][chunk]
}

// makeLongTable returns a table whose values rise from 0 to a limit. It has a last column of dates.
func (g generator) makeLongTable(chunks, limit int) *longTable {
	t := &longTable{table: g.makeTable(), summaries: summary.NewCache(chunks)}
	t.fields = append(t.fields, column.Field{Name: "day", Type: column.String})
	for _, f := range t.fields {
		value := func(n int) column.Value {
			switch f.Type {
			case column.Int:
				return column.IntValue(int64(n))
			case column.Float:
				return column.FloatValue(float64(n) * 0.75)
			case column.Bool:
				return column.BoolValue(2*n > limit)
			}
			return column.StringValue(string([]byte{'x' + byte(3*n/limit), '0' + byte(10*n/limit)}))
		}
		all := make([]column.Stats, chunks)
		for c := range all {
			lo, hi := c*limit/chunks, ((c+1)*limit-1)/chunks
			all[c] = column.Stats{Rows: 10, Min: value(lo), Max: value(hi), Distinct: int64(hi - lo + 1)}
			if f.Name == "day" {
				all[c].Times = times.OfOneForm(times.Date, times.Day, int64(lo), int64(hi), 10)
			}
		}
		t.byColumn = append(t.byColumn, all)
	}
	return t
}

// disturb gives one chunk of a column, or a long run of them, unusual statistics.
func (g generator) disturb(all []column.Stats) {
	first, way, other := g.Intn(len(all)), g.Intn(9), all[g.Intn(len(all))]
	end := min(len(all), first+1+g.Intn(2)*g.Intn(2*summary.GroupChunks))
	for c := first; c < end; c++ {
		switch s := &all[c]; way {
		case 0:
			*s = column.Stats{}
		case 1, 2:
			*s = column.Stats{Rows: 10, Nulls: 10}
		case 3:
			s.Nulls = max(s.Nulls, s.Rows/10)
		case 4:
			s.Max = column.Value{}
		case 5:
			s.Loose, s.Distinct = true, 0
		case 6:
			*s = other
		case 7:
			s.Times = times.OfOneForm(times.Full, times.Micro, int64(-c), int64(c), 10)
		case 8:
			s.Times = &times.Notes{Unit: times.Day, Lo: 1, Forms: []times.Form{{Tail: "n/a"}}, Odd: "'n/a'"}
		}
	}
}

// factsOf returns what the planners and operators of all nodes learn about a query from statistics.
func factsOf(t *testing.T, query string, tables ...plan.Table) []any {
	n := optimize.Optimize(bind(t, query, tables...))
	facts := []any{plan.Format(n), optimize.Rows(n)}
	for _, v := range plan.Leaves[*plan.Values](n) {
		facts = append(facts, v.Rows)
	}
	for _, s := range plan.Leaves[*plan.Scan](n) {
		facts = append(facts, factsOfScan(s))
	}
	return facts
}

func factsOfScan(s *plan.Scan) []any {
	kept, open := optimize.Candidates(s)
	x := plan.NewExchange(s)
	facts := []any{kept, open, s.Rows(), x.Limits, x.Summands}
	for i, c := range plan.ColumnsOf(s) {
		facts = append(facts, optimize.Distinct(s, c), plan.Ranges(s, c))
		if last := x.Limits[i].Max; last.Valid && c.Type() == column.Int {
			facts = append(facts, len(s.SkipToValue(s.ChunkList(), i, last)))
		}
	}
	return facts
}

func TestSummariesAgreeWithAWalkOverAllChunks(t *testing.T) {
	const day = 5
	for seed := range int64(12) {
		g := generator{rand.New(rand.NewSource(seed))}
		chunks := []int{100, 2*summary.GroupChunks + g.Intn(100), 3 * summary.GroupChunks}[seed%3]
		tab := g.makeLongTable(chunks, []int{10, 10, 4, 10 * chunks}[seed%4])
		for range seed {
			g.disturb(tab.byColumn[g.Intn(len(tab.fields))])
		}
		g.disturb(tab.byColumn[day])
		plain := *tab
		plain.summaries = nil
		queries := []string{"SELECT a FROM t WHERE COALESCE(a, b) > 7", "SELECT 1 FROM t x JOIN t y ON x.a = y.b"}
		for _, f := range tab.fields {
			queries = append(queries, "SELECT a FROM t WHERE "+g.cond(g.Intn(3)),
				fmt.Sprintf("SELECT %s(%s) FROM t", g.pick("MIN", "MAX", "COUNT"), f.Name))
		}
		for _, query := range queries {
			if got, want := factsOf(t, query, tab), factsOf(t, query, &plain); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d: %s\ngot %.300s\nwant %.300s", seed, query, fmt.Sprint(got), fmt.Sprint(want))
			}
		}

		var notes []*times.Notes
		for _, s := range tab.byColumn[day] {
			if s.Nulls < 10 {
				notes = append(notes, s.Times)
			}
		}
		scale := times.ScaleOf(notes)
		if got := plan.ScaleOf(tab, day); !reflect.DeepEqual(got, scale) {
			t.Fatalf("seed %d: the scale is %v, want %v", seed, got, scale)
		}
		finer := times.ScaleOf(append(slices.Clip(notes), times.OfOneForm(times.Full, times.Micro, 0, 1, 1)))
		views := []plan.View{{}, {Scale: scale}, {Scale: scale, Codes: true}, {Scale: finer}}
		cols := slices.Repeat([]int{day}, len(views))
		got := factsOfScan(&plan.Scan{Table: tab, Cols: cols, Views: views})
		if !reflect.DeepEqual(got, factsOfScan(&plan.Scan{Table: &plain, Cols: cols, Views: views})) {
			t.Fatalf("seed %d: the views of a column share their summaries", seed)
		}
	}
}

func TestPlanningReadsNoMoreStatisticsOfALongerTable(t *testing.T) {
	g := generator{rand.New(rand.NewSource(1))}
	small := g.makeLongTable(10, 100)
	small.name = "small"
	var tables []*longTable
	for _, groups := range []int{2, 8} {
		tables = append(tables, g.makeLongTable(groups*summary.GroupChunks, 10*groups*summary.GroupChunks))
	}
	for _, query := range []string{
		"SELECT * FROM t WHERE a = %d",
		"SELECT COUNT(*) + %d, COUNT(a), MAX(f) FROM t",
		"SELECT SUM(t.f) FROM t JOIN small ON t.b = small.b WHERE t.a < %d",
		"SELECT SUM(t.f) + %d FROM t JOIN small ON t.a = small.a",
		"SELECT y.* FROM t x JOIN t y ON x.b = y.a WHERE x.a < %d",
	} {
		for _, tab := range tables {
			factsOf(t, fmt.Sprintf(query, 55), tab, small)
			tab.reads = 0
			factsOf(t, fmt.Sprintf(query, 95), tab, small)
		}
		if short, long := tables[0].reads, tables[1].reads; long > short {
			t.Errorf("%s reads %d statistics, and %d of a shorter table", query, long, short)
		}
	}
}
