package engine_test

import (
	"context"
	"fmt"
	"iter"
	"log"
	"time"

	"github.com/eau2db/eau2/engine"
)

type workday struct {
	Day  time.Time
	Name string
}

func workdays(_ context.Context, from time.Time) iter.Seq2[workday, error] {
	return func(yield func(workday, error) bool) {
		for day := from; ; day = day.AddDate(0, 0, 1) {
			weekend := day.Weekday() == time.Saturday || day.Weekday() == time.Sunday
			if !weekend && !yield(workday{day, day.Weekday().String()}, nil) {
				return
			}
		}
	}
}

func init() { engine.RegisterTableFunc("workdays", workdays) }

func ExampleRegisterTableFunc() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer eng.Close()

	fmt.Println(engine.Collect[string](eng.Query(ctx, "SELECT name FROM workdays('2024-05-03') LIMIT 3")))
	// Output: [Friday Monday Tuesday] <nil>
}
