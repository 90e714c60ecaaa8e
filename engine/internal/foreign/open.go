package foreign

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// Drivers has the Driver for each TYPE. It must be changed only while the program starts.
var Drivers = map[string]Driver{"eau2": {Open: openDirectory}}

// synonyms has DuckDB's other names of types.
var synonyms = map[string]string{"postgresql": "postgres", "postgres_scanner": "postgres", "sqlite3": "sqlite", "sqlite_scanner": "sqlite"}

func canonical(typ string) string {
	if typ = strings.ToLower(typ); synonyms[typ] != "" {
		return synonyms[typ]
	}
	return typ
}

// isOptional reports whether a type needs the package of its name.
func isOptional(typ string) bool { return typ == "postgres" || typ == "sqlite" }

// Open opens a database. If typ is "", the location tells it, which may begin with it and a colon.
func Open(ctx context.Context, typ string, c Config) (_ Database, err error) {
	typ = canonical(typ)
	prefix, rest, found := strings.Cut(c.Location, ":")
	if prefix = canonical(prefix); found && isOptional(prefix) && (typ == "" || typ == prefix) {
		typ = prefix
		if typ == "sqlite" || !objstore.Is(c.Location) {
			c.Location = strings.TrimPrefix(rest, "//")
		}
	}
	if typ != "iceberg" { // only its catalogue knows what the name of a warehouse means
		c.Location = objstore.Canonical(c.Location)
	}
	if typ == "" {
		if typ, err = typeAt(c.Location); err != nil {
			return nil, err
		}
	}
	d, ok := Drivers[typ]
	if !ok && isOptional(typ) {
		return nil, fmt.Errorf("a program must import github.com/eau2db/eau2/engine/%s to attach such a database", typ)
	} else if !ok {
		return nil, fmt.Errorf("TYPE %s is not supported: %s", typ, knownTypes())
	}
	for _, name := range slices.Sorted(maps.Keys(c.Options)) {
		if !slices.Contains(d.Options, name) {
			known := strings.Join(append([]string{"read_only"}, d.Options...), ", ")
			return nil, fmt.Errorf("option %s is not supported: TYPE %s has %s", strings.ToUpper(name), typ, strings.ToUpper(known))
		}
	}
	return d.Open(ctx, c)
}

func knownTypes() string {
	return "the types are " + strings.Join(slices.Sorted(maps.Keys(Drivers)), ", ")
}

// Stat is os.Stat, but its error lacks the path, which may be a connection string by mistake.
func Stat(location string) (os.FileInfo, error) {
	if objstore.Is(location) {
		return nil, errors.New("it must be on a disk of this machine, not at a URL")
	}
	info, err := os.Stat(location)
	return info, errors.Unwrap(err)
}

// typeAt returns the type of the database at a location.
func typeAt(location string) (string, error) {
	info, err := Stat(location)
	switch {
	case location == ":memory:":
		return "", errors.New("attached databases are only read: CREATE SCHEMA makes a place for new tables")
	case objstore.Is(location):
		return "", errors.New("this URL needs a TYPE: " + knownTypes())
	case err != nil && (strings.Contains(location, "dbname=") || strings.Contains(location, "host=")):
		return "postgres", nil
	case err != nil:
		return "", err
	case info.IsDir():
		return "eau2", nil
	case !info.Mode().IsRegular():
		return "", errors.New("it is neither a file nor a directory")
	}
	f, err := os.Open(location)
	if err != nil {
		return "", err
	}
	defer f.Close()
	start, err := io.ReadAll(io.LimitReader(f, fileformat.StartBytes))
	switch format := fileformat.OfContent(start); {
	case err != nil:
		return "", err
	case len(start) == 0, format == fileformat.Named("sqlite"):
		return "sqlite", nil
	case format == fileformat.Named("duckdb"):
		return "", errors.New("the files of DuckDB are not supported: its EXPORT DATABASE 'dir' (FORMAT parquet) writes files that are")
	}
	return "", errors.New("it is no SQLite database: FROM 'file' reads CSV, JSON and Parquet")
}
