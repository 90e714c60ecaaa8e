package lakehouse

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/sor"
)

// Selection is the files of a Snapshot that a statement reads.
type Selection struct {
	*Snapshot
	// Choice selects the same files on another node.
	Choice Choice
	files  []*File

	ctx     context.Context // the context in which the files were found
	assumed []string        // the files that were found without a request
}

// Filter chooses manifests and files. Any number of goroutines may use it.
type Filter interface {
	// Manifest reports whether a manifest must be read. s may be nil.
	Manifest(manifest int, s Summary) bool
	// Files returns the indexes of those of its files that must be read, in ascending order.
	Files(manifest int, files []*File) []int
}

// Choice is a Filter with a bitmap of files for each manifest.
type Choice [][]byte

// Manifest reports whether c has files of a manifest.
func (c Choice) Manifest(m int, _ Summary) bool { return m < len(c) && len(c[m]) > 0 }

// Files returns the files of a manifest that c has.
func (c Choice) Files(m int, files []*File) (chosen []int) {
	for i := range min(len(files), 8*len(c[m])) {
		if c[m][i/8]>>(i%8)&1 != 0 {
			chosen = append(chosen, i)
		}
	}
	return chosen
}

// add adds the files of a manifest that pass a filter, which may be nil, and returns them.
func (c Choice) add(m int, files []*File, filter Filter) (chosen []*File) {
	bitmap := make([]byte, (len(files)+7)/8)
	choose := func(i int) {
		bitmap[i/8] |= 1 << (i % 8)
		c[m], chosen = bitmap, append(chosen, files[i])
	}
	if filter == nil {
		for i := range files {
			choose(i)
		}
		return chosen
	}
	for _, i := range filter.Files(m, files) {
		choose(i)
	}
	return chosen
}

// Select returns the files that pass a filter, or all if it is nil. ctx must end.
func (s *Snapshot) Select(ctx context.Context, filter Filter) (*Selection, error) {
	sel := &Selection{Snapshot: s, Choice: make(Choice, len(s.Manifests))}
	var needed []int
	for m := range s.Manifests {
		if filter == nil || filter.Manifest(m, s.Manifests[m].Summary) {
			needed = append(needed, m)
		}
	}
	var deletes task.Group
	// A statement whose files are cached needs no deletes, so they must not cost it a round trip.
	if !s.finder.isLocal && needed != nil && len(needed)+len(s.DeleteManifests) <= maxRequests {
		deletes.Go(func() error {
			s.finder.prefetch(s.DeleteManifests)
			return nil
		})
	}
	err := sel.choose(ctx, needed, filter)
	err = cmp.Or(err, deletes.Wait())
	for _, f := range sel.files {
		err = cmp.Or(err, f.Refusal)
	}
	if err == nil && objstore.Is(s.Root) {
		err = sel.find(ctx)
	}
	if err != nil {
		return nil, errReading(s.Format, s.Root, err)
	}
	return sel, nil
}

// choose reads some manifests, and adds those of their files that pass a filter, which may be nil.
func (s *Selection) choose(ctx context.Context, manifests []int, filter Filter) error {
	size := func(i int) int64 { return s.Manifests[manifests[i]].Size }
	read := func(ctx context.Context, i int) ([]*File, error) {
		files, err := s.Manifests[manifests[i]].Read(ctx)
		if err != nil {
			return nil, err
		}
		return s.Choice.add(manifests[i], files, filter), nil
	}
	chosen := task.NewAhead(ctx, s.finder.Limits(), len(manifests), size, read)
	defer chosen.Close()
	for range manifests {
		files, err := chosen.Next()
		if err != nil {
			return err
		}
		s.files = append(s.files, files...)
	}
	return ctx.Err()
}

// find looks up the files of a table at a URL. Those with a size need no request.
func (s *Selection) find(ctx context.Context) error {
	var sized []objstore.Immutable
	var others []string
	canAssume := objstore.CanAssume(s.Root)
	for _, f := range s.files {
		switch _, listed := slices.BinarySearch(s.found, f.Path); {
		case listed:
		case canAssume && f.Size > 0:
			sized = append(sized, objstore.Immutable{Address: objstore.Parse(f.Path), Size: f.Size})
			s.assumed = append(s.assumed, f.Path)
		default:
			others = append(others, f.Path)
		}
	}
	s.ctx = ctx
	if err := objstore.Assume(ctx, sized); err != nil {
		return err
	}
	return s.finder.request(len(others), func(i int) error {
		_, err := lookUp(ctx, others[i])
		return err
	})
}

// checkAssumed fetches the footers of the assumed files, and looks up those for which that fails:
// they are missing, or the metadata has a wrong size.
func (s *Selection) checkAssumed() error {
	if s.assumed == nil {
		return nil
	}
	objstore.Prefetch(s.assumed)
	return InParallel(s.ctx, len(s.assumed), func(i int) error {
		if found := objstore.Found(s.assumed[i]); found != nil {
			if n, _ := found[0].Open().ReadAt(make([]byte, 1), found[0].Size-1); n == 1 {
				return nil
			}
		}
		_, err := lookUp(s.ctx, s.assumed[i])
		return err
	})
}

// Digest distinguishes the selections that have the same Commit. It is the same on all nodes.
func (s *Selection) Digest() uint64 {
	h := xxh3.New()
	fmt.Fprintf(h, "%s %x", s.ID, s.Choice)
	return h.Sum64()
}

// Open opens the data files. An input without files has one that is empty.
func (s *Selection) Open() (*sor.Input, error) {
	if len(s.files) == 0 {
		return sor.FromSource(s.Root, strings.NewReader("")), nil
	}
	var deletes task.Group
	if !s.finder.isLocal {
		deletes.Go(func() error {
			s.finder.prefetch(s.DeleteFiles(s.ctx, s.files))
			return nil
		})
	}
	defer deletes.Wait() // Reader meets its errors again
	if err := s.checkAssumed(); err != nil {
		return nil, errReading(s.Format, s.Root, err)
	}
	paths := make([]string, len(s.files))
	for i, f := range s.files {
		paths[i] = f.Path
	}
	return sor.OpenFiles(s.Root, paths)
}

// Reader returns the live rows of the files that Open has opened, and the size of these. fileColumn
// is the name of a column with the names of the files, or "". The deletes must fit in memory.
func (s *Selection) Reader(
	ctx context.Context, in *sor.Input, fileColumn string, memory *exec.Memory, limits buffers.Limits,
) (_ format.Reader, size int64, err error) {
	var reserved atomic.Int64
	defer func() { memory.Shrink(reserved.Load()) }()
	reserve := func(bytes int64) error {
		err := memory.Grow(bytes, "the deleted rows of a table")
		if err == nil {
			reserved.Add(bytes)
		}
		return err
	}
	open := make([]*OpenFile, len(s.files))
	err = InParallel(ctx, len(open), func(i int) error {
		open[i] = &OpenFile{File: s.files[i], reserve: reserve}
		return InFile(s.files[i].Path, open[i].readFooter(ctx, in.Files()[i], s.Fields, limits))
	})
	if err == nil && len(open) > 0 {
		err = s.Delete(ctx, open, reserve)
	}
	if err != nil {
		return nil, 0, err
	}
	files := make([]*format.TableFile, len(open))
	for i, f := range open {
		files[i], size = &f.table, size+f.Content.Size()
	}
	return format.OpenTable(s.Fields, files, s.Count(), fileColumn), size, nil
}

func (f *OpenFile) readFooter(
	ctx context.Context, in *sor.Input, fields []*parquet.Field, limits buffers.Limits,
) (err error) {
	if f.Content, err = in.Content(ctx, ""); err != nil {
		return err
	}
	f.table = format.TableFile{Name: in.Name(), Constants: f.Constants}
	f.table.File, f.table.Columns, err = parquet.OpenAs(ctx, f.Content, f.Content.Size(), fields, limits)
	if err != nil {
		return err
	}
	for chunk := range f.table.File.Chunks() {
		f.rows += int64(f.table.File.ChunkRows(chunk))
	}
	return f.table.File.Limit(ctx, limits)
}
