package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

const goAPIName = "go/memory"

// sale is a row of the suite go/memory.
type sale struct {
	ID      int64
	Price   float64
	Product string
	SoldAt  time.Time
}

const (
	createSales = "CREATE OR REPLACE TABLE sales (id BIGINT, price DOUBLE, product VARCHAR, sold_at TIMESTAMP)"
	allSales    = "SELECT id, price, product, sold_at FROM sales"
	sumOfCalls  = "SELECT CAST(SUM(cents_due(id, price)) AS BIGINT) FROM sales"
)

// centsDue is the scalar function.
func centsDue(id int64, price float64) int64 { return int64(price*100) - id%8 }

// saleMaker makes the rows while they are appended. It has the names of the products.
type saleMaker []string

func newSaleMaker() saleMaker {
	products := make(saleMaker, 1024)
	for i := range products {
		products[i] = "product " + strconv.Itoa(i)
	}
	return products
}

func (m saleMaker) sale(id int64) sale {
	mixed := uint64(id) * 0x9e3779b97f4a7c15
	return sale{id, float64(mixed>>20%100_000) / 100, m[mixed>>54], time.UnixMicro(17e14 + id*1009).UTC()}
}

// checksum depends on each field. Those of all rows are added up.
func (s *sale) checksum() int64 {
	name := int64(len(s.Product)) * int64(s.Product[len(s.Product)-1])
	return (s.ID + 1) * (int64(s.Price*100) + name + s.SoldAt.UnixMicro())
}

// goAPI is a system as a Go program embeds it.
type goAPI interface {
	io.Closer
	// appendSales makes the table anew, with one call for each row.
	appendSales(ctx context.Context, from saleMaker, rows int64) error
	// readSales returns the checksum of all rows.
	readSales(ctx context.Context) (int64, error)
	// indexSales creates an index on id, if the system has indexes and the table has none yet.
	indexSales(ctx context.Context) error
	// DB returns the same database behind database/sql.
	DB() *sql.DB
}

// goCase is a line of the suite.
type goCase struct {
	name, title string
	count       int64 // rows or queries in one run
	run         func(goAPI) (answer int64, err error)
	want        int64
}

// goCases returns all cases, and computes their answers in Go. The first makes the table.
func goCases(ctx context.Context, rows int64) []goCase {
	maker, keys := newSaleMaker(), make([]int64, 1+min(rows/100, 5000))
	var ofRows, ofCalls, ofKeys int64
	for id := range rows {
		s := maker.sale(id)
		ofRows, ofCalls = ofRows+s.checksum(), ofCalls+centsDue(s.ID, s.Price)
	}
	r := random(1)
	for i := range keys {
		s := maker.sale(int64(r.below(int(rows))))
		keys[i], ofKeys = s.ID, ofKeys+s.checksum()
	}
	return []goCase{
		{"append", "append a struct", rows, func(a goAPI) (n int64, err error) {
			if err := a.appendSales(ctx, maker, rows); err != nil {
				return 0, err
			}
			err = a.DB().QueryRowContext(ctx, "SELECT COUNT(*) FROM sales").Scan(&n)
			return n, err
		}, rows},
		{"read", "read a row into a struct", rows, func(a goAPI) (int64, error) { return a.readSales(ctx) }, ofRows},
		{"function", "call a scalar Go function", rows, func(a goAPI) (sum int64, err error) {
			err = a.DB().QueryRowContext(ctx, sumOfCalls).Scan(&sum)
			return sum, err
		}, ofCalls},
		{"point", "a prepared point query", int64(len(keys)), func(a goAPI) (int64, error) {
			if err := a.indexSales(ctx); err != nil { // only the warm-up run builds the index
				return 0, err
			}
			return findSales(a.DB(), keys)
		}, ofKeys},
	}
}

// findSales returns the checksum of the rows with some ids. It uses no context, for whose end
// duckdb-go would watch in a goroutine.
func findSales(db *sql.DB, ids []int64) (sum int64, err error) {
	point, err := db.Prepare(allSales + " WHERE id = ?")
	if err != nil {
		return 0, err
	}
	defer point.Close()
	var s sale
	for _, id := range ids {
		if err := point.QueryRow(id).Scan(&s.ID, &s.Price, &s.Product, &s.SoldAt); err != nil {
			return 0, err
		}
		sum += s.checksum()
	}
	return sum, nil
}

// goFigures are those of a case on one system, for each row or query.
type goFigures struct{ nanoseconds, allocations float64 }

func (o options) measureGoCase(a goAPI, c goCase) (goFigures, error) {
	var before, after runtime.MemStats
	best, err := o.bestOf(true, func() (sample, error) {
		runtime.GC()
		runtime.ReadMemStats(&before)
		start, used := time.Now(), usedCPU()
		got, err := c.run(a)
		s := sample{Took: time.Since(start), CPU: usedCPU() - used}
		runtime.ReadMemStats(&after)
		if err == nil && got != c.want {
			err = fmt.Errorf("the answer is %d, and should be %d", got, c.want)
		}
		return s, err
	})
	n := float64(c.count)
	return goFigures{float64(best.Took) / n, float64(after.Mallocs-before.Mallocs) / n}, err
}

// measureGoAPI returns the figures of the chosen cases on a new database.
func (o options) measureGoAPI(ctx context.Context, system string, fill goCase, chosen []goCase) ([]goFigures, error) {
	open := openEau2API
	if system == "duckdb" {
		open = openDuckAPI
	}
	a, err := open(ctx)
	if err != nil {
		return nil, err
	}
	if chosen[0].name != fill.name {
		_, err = fill.run(a)
	}
	figures := make([]goFigures, len(chosen))
	for i := 0; i < len(chosen) && err == nil; i++ {
		if figures[i], err = o.measureGoCase(a, chosen[i]); err != nil {
			err = fmt.Errorf("%s/%s on %s: %w", goAPIName, chosen[i].name, system, err)
		}
	}
	return figures, errors.Join(err, a.Close())
}

// goAPIs measures the Go API beside that of duckdb-go.
func (o options) goAPIs(ctx context.Context, out io.Writer) error {
	isLeftOut := func(c goCase) bool { return !o.only.MatchString(goAPIName + "/" + c.name) }
	all := goCases(ctx, int64(o.rows))
	chosen := slices.DeleteFunc(slices.Clone(all), isLeftOut)
	if len(chosen) == 0 {
		return nil
	}
	head := []string{""}
	var figures [][]goFigures
	for _, system := range []string{"eau2", "duckdb"} {
		if !strings.Contains(o.systems, system) {
			continue
		}
		own, err := o.measureGoAPI(ctx, system, all[0], chosen)
		if err != nil {
			return err
		}
		figures, head = append(figures, own), append(head, system+", ns", "allocations")
	}
	if len(figures) == 2 {
		head = append(head, "ratio")
	}
	fmt.Fprintf(out, "\n## The Go API beside duckdb-go, %d rows (%s)\n\n", o.rows, goAPIName)
	t := newTable(out, 25, head...)
	for i, c := range chosen {
		row := []string{c.title}
		for _, own := range figures {
			row = append(row, fmt.Sprintf("%.1f", own[i].nanoseconds), fmt.Sprintf("%.3f", own[i].allocations))
		}
		if len(figures) == 2 {
			row = append(row, fmt.Sprintf("%.1f", figures[1][i].nanoseconds/figures[0][i].nanoseconds))
		}
		t.row(row...)
	}
	return nil
}
