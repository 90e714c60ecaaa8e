package function

import (
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// samples are arguments for each type. A # stands for a digit that changes from row to row.
var samples = map[column.Type][]string{
	column.Bool:  {"0", "1"},
	column.Int:   {"1", "16", "256", "1#", "200#"},
	column.Float: {"0.#5", "1234.5#", "7.#"},
	column.String: {
		"Größe #, and a text that is longer than the buffers on the stack", "201#-03-1# 04:05:0#", "04:1#:00", "12#4", ".", "i", "(e) .", "%e #%",
		`{"a": "b\n#", "c": [#, 2]}`, "$.a", "$", "%Y-%m-%d %T", "YYYY-MM-DD HH24:MI:SS", "%H", "%08.2f", "{:>9,}", "month", "15 minutes", "Europe/Berlin", "system",
	},
}

func sampleVector(t column.Type, sample string, rows int) *vector.Vec {
	v := vector.Make(t, rows)
	v.Const = !strings.Contains(sample, "#")
	for i := range rows {
		s := strings.ReplaceAll(sample, "#", strconv.Itoa(i%10))
		x, _ := ParseFloat(s)
		v.Set(i, column.Value{Valid: true, Int: int64(x), Float: x, Str: s})
	}
	return v
}

// eachSampleCall calls f with some of the combinations of vectors for which o has a result.
func eachSampleCall(o *Overload, vectors map[column.Type][]*vector.Vec, f func(args []*vector.Vec)) {
	combinations := 1
	for _, t := range o.Args {
		combinations *= len(vectors[t])
	}
	args, row := make([]*vector.Vec, len(o.Args)), make([]column.Value, len(o.Args))
	for n, left := 0, 16; n < combinations && left > 0; n++ {
		choice := n * 7919 % combinations
		for i, t := range o.Args {
			args[i] = vectors[t][choice%len(vectors[t])]
			row[i] = args[i].Value(1)
			choice /= len(vectors[t])
		}
		if v := o.Probe(row); v.Valid && len(v.Str) < 500 {
			f(args)
			left--
		}
	}
}

// The functions of lists are left out, because only the binder can make their arguments.
func TestNoFunctionAllocatesForEachRow(t *testing.T) {
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip("the race detector moves buffers from the stack to the heap")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // or AllocsPerRun changes it each time
	const rows = 50
	vectors := map[column.Type][]*vector.Vec{}
	for typ, all := range samples {
		for _, s := range all {
			vectors[typ] = append(vectors[typ], sampleVector(typ, s, rows))
		}
	}
	for _, f := range all {
		if f.Class == ClassList || f.Varies == PerStatement || f.Name == "JSON_STRUCTURE" { // it builds a tree of types
			continue
		}
		for i, o := range f.Overloads {
			most, worst := -1.0, []column.Value(nil)
			eachSampleCall(&o, vectors, func(args []*vector.Vec) {
				kernel, out := o.Kernel(), new(vector.Vec)
				run := func() {
					out.Reset(o.Result, rows)
					_ = kernel(args, out) // other rows than the probed one may fail
				}
				n := testing.AllocsPerRun(1, run)
				for again := 0; n >= rows/2 && again < 50; again++ { // a regular expression prepares more once it has seen many rows
					for range 20 {
						run()
					}
					n = testing.AllocsPerRun(1, run)
				}
				if n > most {
					most, worst = n, nil
					for _, v := range args {
						worst = append(worst, v.Value(1))
					}
				}
			})
			if most < 0 {
				t.Errorf("overload %d of %s takes none of the samples", i, f.Name)
			} else if most >= rows/2 {
				t.Errorf("%s%v allocates %v times for %d rows", f.Name, worst, most, rows)
			}
		}
	}
}
