package main

import (
	"context"
	"fmt"
	"log"
	"maps"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/eau2db/eau2/engine"
)

var (
	ctx = context.Background()
	eng *engine.Engine
)

// input is some work for an engine with one thread, and a table t of the numbers i below 4,000.
type input struct {
	run func() int64
	// clock is cpuTime, or wallTime for work that waits.
	clock func() time.Duration
}

func main() {
	inputs := waitingInputs()
	maps.Copy(inputs, constantInputs())
	if len(os.Args) < 2 {
		for _, name := range slices.Sorted(maps.Keys(inputs)) {
			fmt.Println(name)
		}
		return
	}
	eng = must(engine.Open(ctx, engine.Options{Threads: 1, Dialect: "duckdb"}))
	defer eng.Close()
	must(eng.Exec(ctx, "CREATE TABLE t AS SELECT i FROM range(4000) r(i)"))
	in := inputs[os.Args[1]]
	start := in.clock()
	answer := in.run()
	fmt.Println(answer, int64(in.clock()-start))
}

func wallTime() time.Duration { return time.Duration(time.Now().UnixNano()) }

func cpuTime() time.Duration {
	var used syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// ask returns the number that a query gives.
func ask(query string, args ...any) (n int64) {
	must(0, eng.QueryRow(ctx, query, args...).Scan(&n))
	return n
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
