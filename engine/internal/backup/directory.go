package backup

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

// directory is the source for what BACKUP TO has written: the directory of an engine.
type directory struct {
	node   *cluster.Node
	tables map[string]*cluster.Table
}

func isEngineDirectory(dir string) bool {
	return slices.ContainsFunc([]string{"eau2.node", "eau2.node.copy"}, func(name string) bool {
		_, err := os.Lstat(filepath.Join(dir, name))
		return err == nil
	})
}

// readDirectory returns a Reader whose index has neither a time nor hashes.
func readDirectory(ctx context.Context, dir string) (*Reader, error) {
	node, err := cluster.Open(ctx, cluster.Options{Dir: dir, ReadOnly: true})
	if err != nil {
		return nil, err
	}
	d := &directory{node, map[string]*cluster.Table{}}
	objects, err := d.openObjects(ctx)
	if err != nil {
		d.Close()
		return nil, err
	}
	r := &Reader{Index: Index{Objects: objects}, source: d}
	r.outlineRoles()
	return r, nil
}

func (d *directory) openObjects(ctx context.Context) (objects []Object, _ error) {
	if d.node.Clustered() {
		return nil, errors.New("it is the directory of a cluster's node, which may lack rows, and no backup")
	}
	now := d.node.Snapshot()
	for _, name := range now.Tables() {
		if !Includes(name) {
			continue
		}
		t, err := now.Table(ctx, name)
		if err != nil {
			damaged := newObject(name, "")
			damaged.Damage = err
			objects = append(objects, damaged)
			continue
		}
		d.tables[name] = t
		o := definitionOf(name, t)
		for seq := range t.Chunks() {
			o.Chunks = append(o.Chunks, Chunk{t.ChunkRows(seq), make([]storedColumn, len(t.Fields()))})
		}
		objects = append(objects, o)
	}
	return objects, ctx.Err()
}

func (d *directory) chunk(ctx context.Context, o Object, seq int) ([][]byte, error) {
	files := make([][]byte, len(o.Schema.Columns))
	return files, task.Run(func() error { // the arrays are mapped, and a client has no other guard
		for col, c := range o.Schema.Columns {
			a, err := d.tables[o.Name].Column(cluster.Once(ctx), seq, col)
			if errors.Is(err, column.ErrCorrupt) {
				return &skippable{err}
			} else if err != nil {
				return err
			}
			if files[col], err = encodeColumn(c, a); err != nil {
				return err
			}
		}
		return nil
	})
}

// rows is Reader.Rows without the files of whole chunks.
func (d *directory) rows(ctx context.Context, o Object, f func([]*column.Array) error) error {
	return EachPart(cluster.Once(ctx), d.tables[o.Name], func(read ReadColumn) error {
		return passColumns(o, f, func(col int) (*column.Array, error) {
			a, err := read(col)
			if errors.Is(err, column.ErrCorrupt) {
				return nil, &skippable{err}
			}
			return a, err
		})
	})
}

func (d *directory) Close() {
	for _, t := range d.tables {
		t.Release()
	}
	_ = d.node.Close() // the node has written nothing
}
