package lakehouse

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/sor"
)

// deltaLog has the files of the log of a Delta table.
type deltaLog struct {
	commits     map[int64]string
	checkpoints map[checkpoint][]string // the parts that exist
	version     int64                   // the version to read, at first the latest; -1 if there is none
	newest      string                  // a file of the latest version
	pointer     string                  // _last_checkpoint, or ""
	v2          bool                    // some checkpoint is named by a UUID
}

// checkpoint is the state of a table at a version, in Parquet files.
type checkpoint struct {
	version int64
	parts   int
}

// newLog sorts the files of a log by their names. It ignores checksums and compacted commits.
func newLog(files []string) *deltaLog {
	l := &deltaLog{commits: map[int64]string{}, checkpoints: map[checkpoint][]string{}, version: -1}
	for _, file := range files {
		name := strings.Split(path.Base(file), ".")
		number, err := strconv.ParseUint(name[0], 10, 62)
		version := int64(number)
		switch {
		case len(name) == 1 && name[0] == "_last_checkpoint":
			l.pointer = file
			continue
		case err != nil || len(name) < 2:
			continue
		case len(name) == 2 && name[1] == "json":
			l.commits[version] = file
		case name[1] != "checkpoint":
			continue
		case len(name) == 3 && name[2] == "parquet":
			l.checkpoints[checkpoint{version, 1}] = []string{file}
		case len(name) == 5 && name[4] == "parquet":
			parts, _ := strconv.Atoi(name[3]) // 0 parts are never complete
			l.checkpoints[checkpoint{version, parts}] = append(l.checkpoints[checkpoint{version, parts}], file)
		case len(name) == 4 && (name[3] == "json" || name[3] == "parquet"):
			l.v2 = true
		default:
			continue
		}
		if version >= l.version {
			l.version, l.newest = version, file
		}
	}
	return l
}

// replay returns the latest state. It begins at the latest checkpoint that is complete and can be
// read, because a writer may have died while it wrote one.
func (l *deltaLog) replay(ctx context.Context, finder *Finder) (s *state, err error) {
	var pointer task.Group
	pointer.Go(func() error { return l.checkPointer(ctx, finder) })
	s, err = l.replayLatest(ctx, finder)
	return s, cmp.Or(pointer.Wait(), err)
}

func (l *deltaLog) replayLatest(ctx context.Context, finder *Finder) (*state, error) {
	missing := l.version // the latest version without a commit
	for l.commits[missing] != "" {
		missing--
	}
	starts := sorting.Sorted(maps.Keys(l.checkpoints), func(a, b checkpoint) int { return cmp.Compare(b.version, a.version) })
	var failed error
	for _, c := range append(starts, checkpoint{version: -1}) {
		if c.version < missing || c.version > l.version || len(l.checkpoints[c]) != c.parts {
			continue
		}
		s, isStarted, err := l.replayFrom(ctx, finder, c)
		if isStarted {
			return s, err
		}
		failed = cmp.Or(failed, err)
	}
	switch {
	case failed != nil:
		return nil, failed
	case l.v2:
		return nil, errV2
	}
	return nil, errMissing(missing)
}

// replayFrom applies the parts of a checkpoint and the later commits, which it fetches together.
// isStarted is false if the checkpoint cannot be read.
func (l *deltaLog) replayFrom(ctx context.Context, finder *Finder, c checkpoint) (s *state, isStarted bool, _ error) {
	files := slices.Clone(l.checkpoints[c])
	for v := c.version + 1; v <= l.version; v++ {
		files = append(files, l.commits[v])
	}
	log := newLogReader(ctx, finder, files)
	defer log.close()
	s = &state{files: map[fileKey]*addFile{}}
	for i := range files {
		read := s.readCommit
		if i < c.parts {
			read = s.readCheckpoint
		}
		if err := log.next(func(content sor.Source) error { return read(ctx, content) }); err != nil {
			return nil, i >= c.parts, err
		}
	}
	return s, true, nil
}

func errMissing(version int64) error {
	return fmt.Errorf("its log lacks version %d, and no complete checkpoint replaces it", version)
}

// checkPointer returns an error if the log has lost its end. Otherwise _last_checkpoint tells no
// more than the names of the files do, and may be stale or half written.
func (l *deltaLog) checkPointer(ctx context.Context, finder *Finder) error {
	if l.pointer == "" {
		return nil
	}
	var last struct{ Version int64 }
	log := newLogReader(ctx, finder, []string{l.pointer})
	defer log.close()
	err := log.next(func(s sor.Source) error { return decoder(s).Decode(&last) })
	if err == nil && last.Version > l.version {
		return errMissing(last.Version)
	}
	return nil
}

func decoder(s sor.Source) *json.Decoder { return json.NewDecoder(io.NewSectionReader(s, 0, s.Size())) }

// readCommit applies the actions of the next version.
func (s *state) readCommit(ctx context.Context, content sor.Source) error {
	s.commit = s.added
	for d := decoder(content); ctx.Err() == nil; {
		var a action
		if err := d.Decode(&a); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := s.apply(&a); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// readCheckpoint applies the actions in a part of a checkpoint. Each kind of them is a column,
// which package parquet gives as JSON.
func (s *state) readCheckpoint(ctx context.Context, content sor.Source) error {
	f, err := parquet.Open(content, content.Size())
	if err != nil {
		return err
	}
	ctx = loss.With(ctx, nil) // infinite statistics are no values of the table
	for col, field := range f.Fields() {
		var a action
		to := map[string]any{"add": &a.Add, "metaData": &a.MetaData, "protocol": &a.Protocol}[field.Name]
		for chunk := 0; to != nil && field.Type == column.String && chunk < f.Chunks(); chunk++ {
			b := column.NewBuilder(column.String, nil)
			if err := f.ReadColumn(ctx, chunk, col, b); err != nil {
				return err
			}
			for values, i := b.Finish(), 0; i < values.N; i++ {
				if v := values.Value(i); v.Valid {
					a = action{}
					if err := cmp.Or(json.Unmarshal([]byte(v.Str), to), s.apply(&a)); err != nil {
						return err
					}
				}
			}
		}
	}
	return nil
}
