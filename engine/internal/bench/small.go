package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	_ "github.com/eau2db/eau2/engine/driver" // the driver "eau2"
)

// service is a system as a service uses it: through database/sql, with a directory or a file.
type service struct {
	*sql.DB
	point *sql.Stmt
	while time.Duration // the duration of a measurement with all users
}

const (
	serviceRows  = 1_000_000
	serviceUsers = 64
)

func openService(ctx context.Context, driver, source string) (s service, err error) {
	if s.DB, err = sql.Open(driver, source); err != nil {
		return s, err
	}
	s.SetMaxIdleConns(serviceUsers + 1)
	for _, text := range []string{
		fmt.Sprintf("CREATE TABLE users AS SELECT i AS id, 'name ' || i %% 5000 AS name, i * 7919 %% 100000 / 100 AS credit FROM RANGE(%d) t(i)", serviceRows),
		"CREATE TABLE events (id BIGINT, name VARCHAR, price DOUBLE)",
	} {
		if _, err := s.ExecContext(ctx, text); err != nil {
			return s, errors.Join(err, s.Close())
		}
	}
	if s.point, err = s.PrepareContext(ctx, "SELECT name, credit FROM users WHERE id = ?"); err != nil {
		return s, errors.Join(err, s.Close())
	}
	return s, nil
}

// ask runs the point query for some id, and checks the answer.
func (s service) ask() error {
	id, name, credit := rand.IntN(serviceRows), "", 0.0
	if err := s.point.QueryRow(id).Scan(&name, &credit); err != nil || credit != float64(id*7919%100000)/100 {
		return errors.Join(err, fmt.Errorf("user %d has the credit %v", id, credit))
	}
	return nil
}

// repeat calls f from some goroutines for a while, with a pause after each call. It returns how
// long the calls took, sorted. A call that begins late counts from when it should have begun.
func repeat(goroutines int, while, pause time.Duration, f func() error) ([]time.Duration, error) {
	took, errs := make([][]time.Duration, goroutines), make([]error, goroutines)
	var all sync.WaitGroup
	end := time.Now().Add(while)
	for g := range goroutines {
		all.Go(func() {
			for errs[g] == nil && (took[g] == nil || time.Now().Before(end)) {
				wait := rand.N(2*pause + 1)
				due := time.Now().Add(wait)
				if pause > 0 {
					time.Sleep(wait)
				}
				errs[g] = f()
				took[g] = append(took[g], time.Since(due))
			}
		})
	}
	all.Wait()
	return slices.Sorted(slices.Values(slices.Concat(took...))), errors.Join(errs...)
}

// besideLongQuery returns the time that 99 of 100 point queries stay below, in ms.
func (s service) besideLongQuery(pause time.Duration) (float64, error) {
	long := make(chan error)
	go func() {
		_, err := repeat(1, s.while, 0, func() error {
			return s.QueryRow("SELECT COUNT(*) FROM (SELECT (id * 31 + i) % 100003, SUM(credit) FROM users, RANGE(20) r(i) " +
				"GROUP BY 1 HAVING SUM(credit) > 0)").Scan(new(int))
		})
		long <- err
	}()
	took, err := repeat(serviceUsers, s.while, pause, s.ask)
	return took[len(took)*99/100].Seconds() * 1e3, errors.Join(err, <-long)
}

func (s service) medianTime(f func() error) (float64, error) {
	took, err := repeat(1, s.while/2, 0, f)
	return took[len(took)/2].Seconds() * 1e3, err
}

// smallMeasures are what a service cares about.
var smallMeasures = []struct {
	name, title string
	measure     func(service) (float64, error)
}{
	{"point", "a point query of 1e6 rows, ms", func(s service) (float64, error) { return s.medianTime(s.ask) }},
	{"garbage", "its garbage in Go, kB", func(s service) (_ float64, err error) {
		const n = 2000
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for i := 0; i < n && err == nil; i++ {
			err = s.ask()
		}
		runtime.ReadMemStats(&after)
		return float64(after.TotalAlloc-before.TotalAlloc) / n / 1e3, err
	}},
	{"p99", "its p99 beside a long GROUP BY, 64 goroutines, ms", func(s service) (float64, error) { return s.besideLongQuery(0) }},
	{"p99_pauses", "the same with pauses of 20 ms", func(s service) (float64, error) { return s.besideLongQuery(20 * time.Millisecond) }},
	{"insert", "INSERT of 1,000 rows as text, ms", func(s service) (float64, error) {
		rows := make([]string, 1000)
		for i := range rows {
			rows[i] = fmt.Sprintf("(%d, 'name %d', %d.25)", i, i%100, i)
		}
		text := "INSERT INTO events VALUES " + strings.Join(rows, ", ")
		return s.medianTime(func() error { _, err := s.Exec(text); return err })
	}},
	{"commits", "single rows from 64 goroutines, a second", func(s service) (float64, error) {
		start := time.Now()
		took, err := repeat(serviceUsers, s.while, 0, func() error {
			_, err := s.Exec("INSERT INTO events VALUES (?, ?, ?)", rand.Int64(), "a name", 2.5)
			return err
		})
		return float64(len(took)) / time.Since(start).Seconds(), err
	}},
}

// small measures small statements.
func (o options) small(ctx context.Context, out io.Writer) error {
	dir := filepath.Join(o.data, "small")
	defer os.RemoveAll(dir)
	var services []service
	var t *table
	for _, m := range smallMeasures {
		if !o.only.MatchString("small/hot/" + m.name) {
			continue
		}
		if t == nil {
			if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o777)); err != nil {
				return err
			}
			names := []string{""}
			for _, d := range [][3]string{{"eau2", "dir=" + filepath.Join(dir, "eau2"), eau2Dir.Name},
				{"duckdb", filepath.Join(dir, "duck.db"), duckFile.Name}} {
				if strings.Contains(o.systems, d[0]) {
					s, err := openService(ctx, d[0], d[1])
					if err != nil {
						return err
					}
					defer s.Close()
					s.while = 4 * o.patience
					services, names = append(services, s), append(names, d[2])
				}
			}
			fmt.Fprintf(out, "\n## Small statements, prepared, through database/sql (small/hot)\n\n")
			t = newTable(out, 50, names...)
		}
		row := []string{m.title}
		for _, s := range services {
			figure, err := m.measure(s)
			if err != nil {
				return fmt.Errorf("%s: %w", m.name, err)
			}
			row = append(row, milliseconds(time.Duration(figure*1e6)))
		}
		t.row(row...)
	}
	return nil
}

// start measures a whole run of the shell, with a tiny file.
func (o options) start(ctx context.Context, out io.Writer) error {
	if !exists(o.eau2sh) || !o.only.MatchString("small/file/start") {
		return nil
	}
	path := filepath.Join(o.data, "tiny.sor")
	if err := os.WriteFile(path, []byte("<1><\"one\">\n<2><\"two\">\n"), 0o666); err != nil {
		return err
	}
	took, err := repeat(1, o.patience, 0, func() error {
		return exec.CommandContext(ctx, o.eau2sh, "--no-init", "-e", "SELECT COUNT(*) FROM '"+path+"'").Run()
	})
	if err != nil {
		return fmt.Errorf("%s: %w", o.eau2sh, err)
	}
	fmt.Fprintf(out, "\n## The start of the shell (small/file)\n\n`eau2sh -e \"SELECT COUNT(*) FROM 'tiny.sor'\"`, from start to end: %s ms.\n",
		milliseconds(took[len(took)/2]))
	return nil
}
