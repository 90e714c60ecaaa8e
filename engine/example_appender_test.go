package engine_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/eau2db/eau2/engine"
)

func ExampleAppender() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer eng.Close()
	_, err = eng.Exec(ctx, `CREATE TABLE readings (
		id INT GENERATED ALWAYS AS IDENTITY, sensor TEXT, celsius DOUBLE, taken_at TIMESTAMP)`)
	if err != nil {
		log.Fatal(err)
	}

	type reading struct {
		Sensor  string
		Celsius *float64 // nil is NULL
		TakenAt time.Time
	}
	readings, err := engine.NewAppender[reading](ctx, eng, "readings")
	if err != nil {
		log.Fatal(err)
	}
	defer readings.Abort()
	for i := range 1000 {
		if err := readings.Append(reading{"roof", new(float64(i % 30)), time.Now()}); err != nil {
			log.Fatal(err)
		}
	}
	done, err := readings.Commit(ctx)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(done.Message)
	fmt.Println("the last id is", done.LastInsertID)
	// Output:
	// readings: 1,000 rows appended
	// the last id is 1000
}
