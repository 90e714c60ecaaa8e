package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

// Report is what Verify has found intact.
type Report struct {
	Backups int64
	Latest  *Index
	Chosen  *Index // the one that NewReader reads
}

// Verify reads and decodes the files of a backup, or with the zero Choice those of all backups at a
// location. The error names the files that are missing or damaged.
func Verify(ctx context.Context, location string, c Choice, progress Progress) (Report, error) {
	p, err := Open(ctx, location)
	if errors.Is(err, errIsDirectory) {
		return verifyDirectory(ctx, location, c, progress)
	} else if err != nil {
		return Report{}, err
	}
	defer p.Close()
	all, err := p.Backups(ctx)
	if err != nil {
		return Report{}, err
	}
	chosen, err := c.among(all)
	if err != nil {
		return Report{}, err
	} else if c != (Choice{}) {
		all = []string{chosen}
	}
	v := &verifier{place: p, progress: progress, damaged: map[string]string{}}
	for _, name := range all {
		if err := v.checkBackup(ctx, name); err != nil {
			return Report{}, err
		}
	}
	return Report{int64(len(all)), v.latest, cmp.Or(v.filled, v.latest)}, v.damage(len(all))
}

func verifyDirectory(ctx context.Context, dir string, c Choice, progress Progress) (Report, error) {
	r, err := NewReader(ctx, dir, c)
	if err != nil {
		return Report{}, err
	}
	defer r.Close()
	for _, o := range r.Objects {
		if err := r.check(ctx, o, progress); err != nil {
			return Report{}, err
		}
	}
	return Report{1, &r.Index, &r.Index}, nil
}

// expectation is a column with what an index says of its values.
type expectation struct {
	storedColumn
	typ  column.Type
	rows int
}

// verifier checks the backups of a place, oldest first.
type verifier struct {
	place    *Place
	progress Progress
	latest   *Index
	filled   *Index               // the latest that is not empty
	checked  map[expectation]bool // the files of the backup before, most of which the next one shares
	intact   []string             // backups

	mu      sync.Mutex
	damaged map[string]string // a message for each file
}

// checkBackup notes the damage of a backup, and returns other errors.
func (v *verifier) checkBackup(ctx context.Context, name string) (err error) {
	if v.latest, err = v.place.Index(ctx, name); err != nil {
		return v.note(err)
	}
	if err := v.note(cmp.Or(v.latest.Damage, v.checkCopy(ctx, name))); err != nil {
		return err
	}
	if len(v.latest.Objects) > 0 {
		v.filled = v.latest
	}
	if err := v.checkFiles(ctx); err != nil {
		return err
	}
	isDamaged := func(f file) bool { return v.damaged[f.name()] != "" }
	for e := range v.checked {
		if len(v.damaged) > 0 && slices.ContainsFunc(e.files(), isDamaged) {
			return nil
		}
	}
	v.intact = append(v.intact, name)
	return nil
}

// checkCopy reads the copy of an index. Older clients write none.
func (v *verifier) checkCopy(ctx context.Context, name string) error {
	if _, err := v.place.indexIn(ctx, copiesDir, name); err != nil && !errors.Is(err, errMissing) {
		return fmt.Errorf("%w: replace it with %s/%s", err, indexDir, name)
	}
	return nil
}

// findUnchecked returns the columns of the latest backup that the one before lacks, each once.
func (v *verifier) findUnchecked() (columns []*storedColumn) {
	before := v.checked
	v.checked = map[expectation]bool{}
	for _, o := range v.latest.Objects {
		for _, c := range o.Chunks {
			for col, f := range c.files {
				e := expectation{f, o.Schema.Columns[col].Type, c.Rows}
				if !before[e] && !v.checked[e] {
					columns = append(columns, &c.files[col])
				}
				v.checked[e] = true
			}
		}
	}
	return columns
}

// checkFiles reads and decodes the files of the latest backup.
func (v *verifier) checkFiles(ctx context.Context) error {
	left := v.findUnchecked()
	g, ctx := task.WithContext(ctx)
	g.SetLimit(parallelFiles)
	files := v.place.newFetcher(ctx, left)
	defer files.Close()
	for _, o := range v.latest.Objects {
		for _, c := range o.Chunks {
			for col := range c.files {
				if len(left) == 0 || left[0] != &c.files[col] {
					continue
				}
				left = left[1:]
				f, err := files.Next()
				if err != nil && ctx.Err() != nil {
					return cmp.Or(g.Wait(), err)
				}
				g.Go(func() error { return v.note(checkColumn(o, col, c.Rows, f, err)) })
			}
			v.progress(c.Rows)
		}
	}
	return g.Wait()
}

// checkColumn decodes a column, unless fetching it has failed with err.
func checkColumn(o Object, col, rows int, f fetchedColumn, err error) error {
	if err == nil {
		_, err = f.liveRows(o.Schema.Columns[col].Type, rows)
	}
	if err != nil {
		return inColumn(o, col, err)
	}
	return nil
}

// note keeps err if it is Damage, and else returns it.
func (v *verifier) note(err error) error {
	d, ok := errors.AsType[*Damage](err)
	if !ok {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.damaged[d.File] = err.Error()
	return nil
}

// maxListed is the number of damaged files that an error names.
const maxListed = 100

// damage returns the error for all that was noted in some backups, or nil.
func (v *verifier) damage(backups int) error {
	lines := slices.Sorted(maps.Values(v.damaged))
	if len(lines) == 0 {
		return nil
	} else if len(lines) > maxListed {
		lines = append(lines[:maxListed], fmt.Sprintf("and %d more", len(lines)-maxListed))
	}
	if len(v.intact) > 0 {
		lines = append(lines, "the latest intact backup is "+v.intact[len(v.intact)-1])
	}
	return fmt.Errorf("%w: %d of %d backups cannot be restored in full\n%s",
		column.ErrCorrupt, backups-len(v.intact), backups, strings.Join(lines, "\n"))
}
