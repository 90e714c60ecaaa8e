package main

import (
	"context"
	"iter"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/engine"
)

// call is what all kinds of callbacks do for each row.
var call func(i int64) int64

func sumOfCalls(sum int64, b engine.Batch) (int64, error) {
	for _, i := range b.Ints(0) {
		sum += call(i)
	}
	return sum, nil
}

func zero() int64          { return 0 }
func add(a, b int64) int64 { return a + b }

var (
	scalar = engine.RegisterFunc("scalar", func(i int64) (int64, error) { return call(i), nil })

	aggregate = engine.RegisterAggregate("aggregated", engine.Aggregate[int64, int64, int64]{
		Start: zero, Merge: add,
		Add:    func(sum, i int64) int64 { return sum + call(i) },
		Result: func(sum int64) int64 { return sum },
	})

	flatMap = engine.RegisterFlatMap("flat map", func(b engine.Batch, emit func(int, int64)) error {
		for row, i := range b.Ints(0) {
			emit(row, call(i))
		}
		return nil
	})

	fold = engine.RegisterFold("fold", func(struct{}) (engine.Fold[int64], error) {
		merge := func(a, b int64) (int64, error) { return a + b, nil }
		return engine.Fold[int64]{Start: zero, Step: sumOfCalls, Merge: merge}, nil
	})
)

func init() {
	engine.RegisterTableFunc("calls", func(_ context.Context, rows int64) iter.Seq2[int64, error] {
		return func(yield func(int64, error) bool) {
			for i := int64(0); i < rows && yield(call(i), nil); i++ {
			}
		}
	})
}

// spread returns the numbers below n, each in a batch of its own. So a callback for batches waits
// briefly and often, too.
func spread(n int64) *engine.DataFrame {
	table := engine.FromTable(eng, "t")
	rows := table.Filter(engine.Col("i").Eq(0))
	for i := range n - 1 {
		rows = rows.Union(table.Filter(engine.Col("i").Eq(i + 1)))
	}
	return rows
}

func first(n int64) *engine.DataFrame {
	return engine.FromTable(eng, "t").Filter(engine.Col("i").Lt(n))
}

func total(d *engine.DataFrame, of engine.Agg) (n int64) {
	must(0, engine.FirstRow(d.GroupBy().Agg(of).Collect(ctx)).Scan(&n))
	return n
}

// callbacks has for each kind of callback a function that sums call over the numbers below n.
var callbacks = map[string]func(n int64) int64{
	"scalar":    func(n int64) int64 { return total(first(n), engine.Sum(scalar(engine.Col("i")))) },
	"closure":   func(n int64) int64 { return total(first(n), engine.Sum(engine.Func1(call, engine.Col("i")))) },
	"aggregate": func(n int64) int64 { return total(first(n), aggregate(engine.Col("i"))) },
	"table":     func(n int64) int64 { return ask("SELECT sum(calls) FROM calls(?)", n) },
	"flat-map":  func(n int64) int64 { return total(flatMap(spread(n), "v"), engine.Sum(engine.Col("v"))) },
	"fold":      func(n int64) int64 { return must(fold.Run(ctx, spread(n), struct{}{})) },
	"reduce":    func(n int64) int64 { return must(engine.Reduce(ctx, spread(n), zero, sumOfCalls, add)) },
	"each-batch": func(n int64) (sum int64) {
		must(0, spread(n).ForEachBatch(ctx, func(b engine.Batch) (err error) {
			sum, err = sumOfCalls(sum, b)
			return err
		}))
		return sum
	},
}

func query(i int64) int64 { return ask("SELECT sum(i) FROM t WHERE i <= ?", i) }

func sleep(i int64) int64 {
	time.Sleep(time.Millisecond)
	return i
}

func compute(i int64) int64 {
	for range 50_000 {
		i = i*31 + 7
	}
	return i % 100
}

func waitingInputs() map[string]input {
	inputs := map[string]input{}
	for kind, sum := range callbacks {
		inputs["query-in-"+kind] = input{func() int64 { call = query; return sum(60) }, wallTime}
		inputs["sleep-in-"+kind] = input{func() int64 { call = sleep; return atOnce(12, sum, 20) }, wallTime}
		inputs["compute-in-"+kind] = input{func() int64 { call = compute; return atOnce(12, sum, 20) }, cpuTime}
	}
	return inputs
}

// atOnce adds up the results of some concurrent calls of sum.
func atOnce(statements int, sum func(int64) int64, n int64) int64 {
	var all atomic.Int64
	var running sync.WaitGroup
	for range statements {
		running.Go(func() { all.Add(sum(n)) })
	}
	running.Wait()
	return all.Load()
}
