// Command ingest takes 10,000 measurements a second and answers questions about the last ones
// meanwhile.
//
//	go run ./docs/examples/ingest
//
// Rows can be added to a table, but not removed. So each second's rows become a table of their own,
// and a question is asked of the tables that are young enough. Old ones are dropped.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"os/signal"
	"sync"
	"time"

	"github.com/eau2db/eau2/engine"
)

const (
	perSecond = 10_000
	sensors   = 50
	keep      = 60 // tables
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Stdout, time.Second); err != nil && !errors.Is(err, context.Canceled) {
		log.Fatal(err)
	}
}

// measurements are the tables of the last seconds.
type measurements struct {
	eng *engine.Engine

	mu     sync.Mutex
	tables []string // oldest first
}

// run takes measurements until ctx ends. A table has those of one period.
func run(ctx context.Context, out io.Writer, period time.Duration) error {
	eng, err := engine.Open(ctx, engine.Options{Dialect: "duckdb"})
	if err != nil {
		return err
	}
	defer eng.Close()
	m := &measurements{eng: eng}
	for n := 0; ; n++ {
		if err := m.take(ctx, fmt.Sprint("second", n), period); err != nil {
			return err
		}
		go func() {
			if err := m.report(ctx, out); err != nil && ctx.Err() == nil {
				log.Print(err)
			}
		}()
	}
}

// take makes a table of the measurements of one period, as they come.
func (m *measurements) take(ctx context.Context, name string, period time.Duration) error {
	w, err := m.eng.Create(ctx, name,
		[]engine.Column{{Name: "at", Type: engine.String}, {Name: "sensor", Type: engine.Int}, {Name: "value", Type: engine.Float}})
	if err != nil {
		return err
	}
	defer w.Abort()
	const portions = 100
	tick := time.NewTicker(period / portions)
	defer tick.Stop()
	for range portions {
		select {
		case now := <-tick.C:
			for range perSecond / portions {
				if err := w.Row(now, rand.IntN(sensors), rand.NormFloat64()); err != nil {
					return err
				}
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if err := w.Commit(ctx); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.tables = append(m.tables, name)
	if len(m.tables) <= keep {
		return nil
	}
	old := m.tables[0]
	m.tables = m.tables[1:]
	return m.eng.Drop(ctx, old) // a question that reads it goes on
}

// all returns the measurements of all tables.
func (m *measurements) all() *engine.DataFrame {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := engine.FromTable(m.eng, m.tables[0])
	for _, name := range m.tables[1:] {
		all = all.Union(engine.FromTable(m.eng, name))
	}
	return all
}

// summary is what is known of a sensor.
type summary struct {
	Sensor  int
	Count   int
	Highest float64
	Latest  time.Time
}

// report prints the sensor with the highest value.
func (m *measurements) report(ctx context.Context, out io.Writer) error {
	highest := engine.Col("highest")
	bySensor := m.all().GroupBy("sensor").Agg(engine.Count().As("count"),
		engine.Max(engine.Col("value")).As("highest"), engine.Max(engine.Col("at")).As("latest"))
	top, err := engine.Collect[summary](bySensor.OrderBy(engine.Desc(highest)).Limit(1).Collect(ctx))
	if err != nil {
		return err
	}
	for _, s := range top {
		fmt.Fprintf(out, "sensor %d is highest: %.2f in %d measurements up to %s\n", s.Sensor, s.Highest, s.Count, s.Latest.Format(time.TimeOnly))
	}
	return nil
}
