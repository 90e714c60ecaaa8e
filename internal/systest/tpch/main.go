package main

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"

	"github.com/pingcap/go-tpc/tpch/dbgen"
)

func main() {
	scale := flag.Float64("scale", 1, "size of the tables, from 0.01")
	flag.Parse()
	if flag.NArg() != 1 || *scale < 0.01 {
		fmt.Fprintln(os.Stderr, "usage: tpch [-scale S] FOLDER")
		os.Exit(2)
	}
	if err := write(flag.Arg(0), *scale); err != nil {
		fmt.Fprintln(os.Stderr, "tpch:", err)
		os.Exit(1)
	}
}

// write makes all tables in dir.
func write(dir string, scale float64) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	full := math.Ceil(scale)
	k := keys{sizesAt(scale), sizesAt(full)}
	loaders := map[dbgen.Table]dbgen.Loader{}
	for _, t := range tables {
		f, err := create(filepath.Join(dir, t.name))
		if err != nil {
			return err
		}
		loaders[t.id] = &loader{files: f, left: t.rows(k.sizes), write: func(item any) { t.write(f, k, item) }}
	}
	dbgen.InitDbGen(int64(full))
	// Parts come with what suppliers have of them, and orders with their lines.
	for _, id := range []dbgen.Table{dbgen.TRegion, dbgen.TNation, dbgen.TSupp, dbgen.TCust, dbgen.TPartPsupp, dbgen.TOrderLine} {
		if err := dbgen.DbGen(loaders, []dbgen.Table{id}); err != nil && scale == full {
			return err
		}
	}
	var err error
	for _, l := range loaders {
		err = errors.Join(err, l.(*loader).close())
	}
	return err
}

// A loader takes the rows of one table from the generator, until it has enough.
type loader struct {
	*files
	left  int64
	write func(item any)
}

var errEnough = errors.New("the table has all of its rows")

// Load is called with a row, or with a part or order that has several rows.
func (l *loader) Load(item any) error {
	if l.left == 0 {
		return errEnough
	}
	l.left--
	l.write(item)
	return nil
}

// Flush does nothing, because close does.
func (l *loader) Flush() error { return nil }

// files are the two files of a table. A bufio.Writer remembers a failed write, and close returns
// the error.
type files struct {
	sor, csv         *bufio.Writer
	sorFile, csvFile *os.File
}

func create(base string) (*files, error) {
	sor, err := os.Create(base + ".sor")
	if err != nil {
		return nil, err
	}
	csv, err := os.Create(base + ".csv")
	if err != nil {
		return nil, err
	}
	return &files{bufio.NewWriterSize(sor, 1<<20), bufio.NewWriterSize(csv, 1<<20), sor, csv}, nil
}

func (f *files) close() error {
	return errors.Join(f.sor.Flush(), f.csv.Flush(), f.sorFile.Close(), f.csvFile.Close())
}

// A number is the text of a number.
type number string

// row writes a row. Its strings are quoted in SoR, so that they are strings whatever they hold.
func (f *files) row(fields ...any) {
	for i, v := range fields {
		text, isString := v.(string)
		quote := `"`
		if !isString {
			text, quote = fmt.Sprint(v), ""
		}
		f.sor.WriteString("<" + quote)
		f.sor.WriteString(text)
		f.sor.WriteString(quote + ">")
		if i > 0 {
			f.csv.WriteByte('|')
		}
		f.csv.WriteString(text)
	}
	f.sor.WriteByte('\n')
	f.csv.WriteByte('\n')
}
