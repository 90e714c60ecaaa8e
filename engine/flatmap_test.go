package engine_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/function"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// testRepeat gives the numbers below column 0 modulo 5; none for rows that are divisible by it.
var (
	testRepeat = RegisterFlatMap("test repeat", func(c Batch, emit func(row int, v int64)) error {
		for row, n := range c.Ints(0) {
			for i := range n % 5 {
				emit(row, i)
			}
		}
		return nil
	})
	testMany = RegisterFlatMap("test many", func(c Batch, emit func(row int, v string)) error {
		for row := range c.Len() {
			for range 5000 {
				emit(row, "x")
			}
		}
		return nil
	})
	testWrong = RegisterFlatMap("test wrong", func(c Batch, emit func(row int, v float64)) error {
		switch c.Ints(0)[0] {
		case 0:
			panic("boom")
		case 1:
			emit(0, 1)
			emit(-1, 1)
		case 2:
			emit(c.Len(), 1)
		case 3:
			zero := 0.0
			emit(0, 1/zero)
		}
		return errors.New("enough")
	})
)

// testEnds fails with errors that eau2 itself uses to end things early.
var testEnds = RegisterFlatMap("test ends", func(c Batch, emit func(row int, v int64)) error {
	if c.Ints(0)[0] == 0 {
		return fmt.Errorf("decode: %w", io.EOF)
	}
	return context.Canceled
})

func TestEveryErrorOfAFlatMapIsSeen(t *testing.T) {
	e := Sample(t, 800, Options{Threads: 2})
	for _, from := range []int64{0, 1} {
		rows, err := testEnds(e.Table("t").Select(Col("row")).Filter(Col("row").Ge(from)), "n").Collect(t.Context())
		if err == nil {
			for rows.Next() {
			}
			err = rows.Err()
			rows.Close()
		}
		if err == nil {
			t.Errorf("rows from %d: no error", from)
		}
	}
}

func TestFlatMapsGiveTheSameOnAnyNumberOfNodes(t *testing.T) {
	alone := Sample(t, 800, Options{Threads: 2})
	var want strings.Builder
	_, rows := ReadAll(t, must(alone.Table("t").Select(Col("row"), Col("s")).Collect(t.Context())), nil)
	for _, r := range rows {
		for i := range r[0].Int % 5 {
			if i != 1 {
				fmt.Fprintln(&want, []Value{r[1], IntValue(i)})
			}
		}
	}
	for _, e := range append(randomNodes(t, 3, 800), alone) {
		frame := testRepeat(e.Table("t").Select(Col("row"), Col("s"), Col("w")), "i")
		if got := rowsOf(t, frame.Filter(Col("i").Ne(1)).Select(Col("s"), Col("i"))); got != want.String() {
			t.Errorf("it gives\n%s, want\n%s", Head(got), Head(want.String()))
		}
		if n, err := testHooked.Run(t.Context(), frame, struct{}{}); err != nil || n.n != sumOfRepeated(800) {
			t.Errorf("a fold gives %v, %v", n, err)
		}
	}
	nodes := randomNodes(t, 3, 800)
	repeated := func(e *Engine) *DataFrame { return testRepeat(e.Table("t").Select(Col("row"), Col("s")), "i") }
	for k, build := range []func(e *Engine) *DataFrame{
		func(e *Engine) *DataFrame {
			return repeated(e).GroupBy("i").Agg(Count(), Sum(Col("row")), Max(Col("s"))).OrderBy(Asc(Col("i")))
		},
		func(e *Engine) *DataFrame {
			return testRepeat(repeated(e), "j").Filter(Col("s").Ge("b")).OrderBy(Desc(Col("j")), Asc(Col("row"))).Limit(99)
		},
		func(e *Engine) *DataFrame { return repeated(e).Limit(7) },
		func(e *Engine) *DataFrame { return testRepeat(e.Table("t").Limit(9), "i").Select(Col("i"), testTwice) },
		func(e *Engine) *DataFrame { return repeated(e).GroupBy().Agg(Count()) },
		func(e *Engine) *DataFrame { return repeated(e).Union(repeated(e).Filter(Col("s").IsNull())) },
		func(e *Engine) *DataFrame { return repeated(e).Filter(Col("s").IsNull().And(Col("i").Gt(1))) },
	} {
		if got, want := rowsOf(t, build(nodes[1])), rowsOf(t, build(alone)); got != want || want == "" {
			t.Errorf("pipeline %d: nodes give\n%s, want\n%s", k, Head(got), Head(want))
		}
	}
	if got := rowsOf(t, repeated(nodes[1]).Filter(Col("row").Lt(0))); got != "" {
		t.Errorf("no rows give\n%s", Head(got))
	}
	forge(nodes[1:], "marked fragment", "test repeat", "test repeal")
	rest, err := repeated(nodes[0]).Collect(t.Context())
	if err == nil {
		for rest.Next() {
		}
		err = rest.Err()
		rest.Close()
	}
	if !errors.Is(err, function.ErrUnknown) || !strings.Contains(err.Error(), `FlatMap "test repeal"`) {
		t.Errorf("error is %v", err)
	}
}

func sumOfRepeated(rows int64) (sum int64) {
	for r := range rows {
		sum += r * (r % 5)
	}
	return sum
}

func TestFlatMapsOfManyValuesARow(t *testing.T) {
	e := Sample(t, 30, Options{Threads: 2})
	_, rows := ReadAll(t, must(testMany(e.Table("t").Select(Col("row")), "x").GroupBy("row").Agg(Count()).Collect(t.Context())), nil)
	if len(rows) != 30 || rows[7][1].Int != 5000 {
		t.Errorf("%d groups, %v", len(rows), rows)
	}
	_, rows = ReadAll(t, must(testMany(e.Table("t"), "x").Limit(6000).Collect(t.Context())), nil)
	if len(rows) != 6000 || rows[4999][0].Int != 0 || rows[5000][0].Int != 1 {
		t.Errorf("%d rows", len(rows))
	}
}

func TestMistakesOfFlatMapsAreErrors(t *testing.T) {
	e := Sample(t, 30, Options{Threads: 2})
	for i, want := range []string{
		"panic in FlatMap test wrong for table t, chunk 0, rows from 0 on: boom", "row -1 of .* is emitted after row 0", "row 30 of 30 is emitted", "no FLOAT value|enough", "FlatMap test wrong: enough$",
	} {
		frame := e.Table("t").Select(Col("row").Mul(0).Add(i).As("n"))
		rows, err := testWrong(frame, "x").Collect(t.Context())
		if err == nil {
			rows.Next()
			err = rows.Err()
			rows.Close()
		}
		if err == nil || !regexp.MustCompile(want).MatchString(err.Error()) {
			t.Errorf("error is %.200v, want %s", err, want)
		}
	}
	defer func() {
		if p := fmt.Sprint(recover()); !strings.Contains(p, `a FlatMap called "test many" is registered already`) {
			t.Errorf("panic %s", p)
		}
	}()
	RegisterFlatMap("test many", func(Batch, func(int, bool)) error { return nil })
}

// testDivisors gives those of some numbers that divide column 0.
var testDivisors = RegisterFlatMapWith("test divisors", func(all []int64, c Batch, emit func(int, int64)) error {
	slices.Sort(all) // each goroutine has its own
	for row, n := range c.Ints(0) {
		for _, divisor := range all {
			if n%divisor == 0 {
				emit(row, divisor)
			}
		}
	}
	return nil
})

func TestAFlatMapGetsItsArgumentWhereTheRowsAre(t *testing.T) {
	nodes := randomNodes(t, 3, 800)
	longest := longestRequest(nodes[1:], "fold")
	for _, e := range []*Engine{nodes[0], Sample(t, 800, Options{Threads: 2})} {
		rows, divisors := e.Table("t").Select(Col("row")), []int64{400, 100}
		first := testDivisors(rows, "d", divisors)
		divisors[0] = 200 // first has a copy
		both := first.Union(testDivisors(rows, "d", divisors)).GroupBy("d").Agg(Count()).OrderBy(Asc(Col("d")))
		if got := rowsOf(t, both); got != "[100 16]\n[200 4]\n[400 2]\n" {
			t.Errorf("got %s", got)
		}
		if n, err := testHooked.Run(t.Context(), first, struct{}{}); err != nil || n.n != 2800+400 {
			t.Errorf("a fold gives %v, %v", n, err)
		}
	}
	if longest.Load() == 0 {
		t.Error("the fold did not run on the other nodes")
	}
}

type unencodable struct{}

func (unencodable) MarshalBinary() ([]byte, error) { return nil, errors.New("not today") }
func (*unencodable) UnmarshalBinary([]byte) error  { return nil }

var testUnencodable = RegisterFlatMapWith("test unencodable", func(unencodable, Batch, func(int, bool)) error {
	return nil
})

func TestAFlatMapReportsAnArgumentThatCannotBeSent(t *testing.T) {
	_, err := testUnencodable(Sample(t, 8, Options{}).Table("t"), "b", unencodable{}).Collect(t.Context())
	if err == nil || !strings.Contains(err.Error(), "encode the argument: ") {
		t.Errorf("got %v", err)
	}
}
