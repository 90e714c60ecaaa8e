package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
)

const listed = 20

// event is a line of go test -json; see `go doc test2json`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // seconds
}

// report prints the results of the packages as they end, and then the slowest tests.
func report(out io.Writer, in io.Reader) {
	running := map[string][]event{} // the events of each unfinished package
	seconds := map[string]float64{} // the keys are package.Test
	lines := bufio.NewReader(in)
	for {
		line, err := lines.ReadBytes('\n')
		var e event
		switch {
		case json.Unmarshal(line, &e) != nil:
			fmt.Fprintf(out, "%s", line)
		case e.Package == "": // the compiler's output
			fmt.Fprint(out, e.Output)
		case e.Test == "" && (e.succeeded() || e.Action == "fail"):
			printPackage(out, running[e.Package], e.succeeded())
			delete(running, e.Package)
		default:
			running[e.Package] = append(running[e.Package], e)
		}
		if e.Test != "" && e.Elapsed > 0 { // the time of a test lacks that of its parallel subtests
			top, _, _ := strings.Cut(e.Test, "/")
			name := path.Base(e.Package) + "." + top
			seconds[name] = max(seconds[name], e.Elapsed)
		}
		if err != nil {
			break
		}
	}
	for _, events := range running {
		printPackage(out, events, false)
	}
	printSlowest(out, seconds)
}

func (e event) succeeded() bool { return e.Action == "pass" || e.Action == "skip" }

func printPackage(out io.Writer, events []event, succeeded bool) {
	if succeeded {
		events = events[max(len(events)-1, 0):] // the line with "ok"
	}
	passed := map[string]bool{}
	for _, e := range events {
		if e.succeeded() {
			passed[e.Test] = true
		}
	}
	for _, e := range events {
		if e.Action == "fail" { // a repeated test may also have passed
			delete(passed, e.Test)
		}
	}
	for _, e := range events {
		if !passed[e.Test] && !strings.HasPrefix(e.Output, "=== ") {
			fmt.Fprint(out, e.Output)
		}
	}
}

func printSlowest(out io.Writer, seconds map[string]float64) {
	names := slices.SortedFunc(maps.Keys(seconds), func(a, b string) int {
		return cmp.Or(cmp.Compare(seconds[b], seconds[a]), cmp.Compare(a, b))
	})
	fmt.Fprintln(out, "== the slowest tests")
	for _, name := range names[:min(len(names), listed)] {
		fmt.Fprintf(out, "%6.1f s  %s\n", seconds[name], name)
	}
}
