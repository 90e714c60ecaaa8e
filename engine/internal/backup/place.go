package backup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/match"
)

// The subdirectories of a place.
const indexDir, copiesDir, columnsDir, markersDir, orderDir = "index", "copies", "columns", "running", "order"

const (
	parallelFiles    = 4  // are encoded or decoded at a time, and written or read in a directory
	parallelRequests = 64 // are in flight to a bucket
)

// Place is a directory or a prefix in a bucket, with any number of backups. Close it after use.
type Place struct {
	folder   objstore.Folder
	isRemote bool
}

// requests returns the number of files that are written or read at a time.
func (p *Place) requests() int {
	if p.isRemote {
		return parallelRequests
	}
	return parallelFiles
}

var (
	errNoName      = errors.New("a place is the name of a directory, or s3://bucket/prefix")
	errNoBackups   = errors.New("it has no backups")
	errIsDirectory = errors.New("it is the directory of an engine or of a BACKUP TO, and no place of BACKUP INTO")
)

// Open opens the place at a location, as a user has written it.
func Open(ctx context.Context, location string) (*Place, error) { return open(ctx, location, false) }

// Create is Open, but makes a directory that is missing.
func Create(ctx context.Context, location string) (*Place, error) { return open(ctx, location, true) }

func open(ctx context.Context, location string, creates bool) (*Place, error) {
	location = objstore.Canonical(location)
	switch {
	case location == "":
		return nil, errNoName
	case objstore.Is(location):
		return openRemote(ctx, objstore.Parse(location))
	case isEngineDirectory(location):
		return nil, errIsDirectory
	case creates:
		if err := makeDirectories(location); err != nil {
			return nil, err
		}
	}
	root, err := os.OpenRoot(location)
	if err != nil {
		return nil, err
	}
	return &Place{folder: localFolder{root}}, nil
}

func openRemote(ctx context.Context, address objstore.Address) (*Place, error) {
	store, err := objstore.StoreOf(address)
	if err != nil {
		return nil, err
	}
	folders, ok := store.(objstore.FolderStore)
	if !ok {
		return nil, errNoName
	}
	folder, err := folders.Folder(ctx, address)
	if err != nil {
		return nil, err
	}
	return &Place{folder: folder, isRemote: true}, nil
}

// Close releases p.
func (p *Place) Close() { p.folder.Close() }

const timeInName = "20060102T150405.000000Z"

var backupName = match.Regexp(`^\d{8}T\d{6}\.\d{6}Z-[0-9a-f]{16}$`)

// nameOf returns the name of the backup with a time and an encoded index.
func nameOf(at time.Time, index []byte) string {
	return fmt.Sprintf("%s-%x", at.UTC().Format(timeInName), index[len(index)-sha256.Size:][:8])
}

// TimeOf returns when the backup with a name has begun.
func TimeOf(name string) time.Time {
	text, _, _ := strings.Cut(name, "-")
	at, _ := time.Parse(timeInName, text) // else Place.Index reports the name
	return at
}

// Choice chooses a backup of a place. The zero value chooses the latest.
type Choice struct {
	Name string
	Time *time.Time // the latest that has not begun after it
}

// among returns one of the Backups. It never falls back to an earlier one because of damage.
func (c Choice) among(names []string) (string, error) {
	switch {
	case len(names) == 0:
		return "", errNoBackups
	case slices.Contains(names, c.Name):
		return c.Name, nil
	case c.Name != "":
		return "", fmt.Errorf("it has no backup %s: SHOW BACKUPS lists their names", c.Name)
	case c.Time == nil:
		return names[len(names)-1], nil
	}
	names = slices.Sorted(slices.Values(names))
	for _, name := range slices.Backward(names) {
		if !TimeOf(name).After(*c.Time) {
			return name, nil
		}
	}
	return "", fmt.Errorf("its first backup is later: %s", names[0])
}

// Damage is the error for a file of a place that is missing, damaged, or of a later release.
type Damage struct {
	File string // within the place
	Err  error
}

func (d *Damage) Error() string { return "file " + d.File + " is " + d.Err.Error() }
func (d *Damage) Unwrap() error { return d.Err }

var errMissing = errors.New("missing")

func (p *Place) get(ctx context.Context, name string, limit int64) ([]byte, error) {
	content, err := p.folder.Get(ctx, name, limit)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, &Damage{name, errMissing}
	} else if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return content, nil
}

// Index reads that of one of the Backups, or else its copy.
func (p *Place) Index(ctx context.Context, name string) (*Index, error) {
	x, damage := p.indexIn(ctx, indexDir, name)
	if damage == nil {
		return x, nil
	}
	x, err := p.indexIn(ctx, copiesDir, name)
	if err != nil {
		return nil, damage
	}
	x.Damage = fmt.Errorf("%w: replace it with %s/%s, which was read instead", damage, copiesDir, name)
	return x, nil
}

// latestFilled returns the index of the latest of the Backups that is not empty, or nil.
func (p *Place) latestFilled(ctx context.Context, all []string) (*Index, error) {
	for _, name := range slices.Backward(all) {
		if x, err := p.Index(ctx, name); err != nil || len(x.Objects) > 0 {
			return x, err
		}
	}
	return nil, nil
}

func (p *Place) indexIn(ctx context.Context, dir, name string) (*Index, error) {
	path := dir + "/" + name
	content, err := p.get(ctx, path, maxFileBytes)
	if err != nil {
		return nil, err
	}
	x, err := decodeIndex(content)
	if err != nil {
		return nil, &Damage{path, err}
	} else if own := nameOf(x.Time, content); own != name {
		return nil, &Damage{path, fmt.Errorf("%w: it has the backup %s", column.ErrCorrupt, own)}
	}
	return x, nil
}

// read returns the file of a column, and checks its hash.
func (p *Place) read(ctx context.Context, f file) ([]byte, error) {
	content, err := p.get(ctx, f.name(), f.size+1)
	if err == nil && fileOf(content) != f {
		return nil, &Damage{f.name(), errChecksum}
	}
	return content, err
}
