package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/app"
)

// table is a table of the ids in the first columns of a file.
type table struct {
	name, file string
	columns    []string
}

// load makes the table, unless it exists. All nodes call it, and each inserts its share of the
// file. The table gets its name when it is complete, so that no later run searches a part of it.
func (t table) load(ctx context.Context, node *app.Node, notes io.Writer) error {
	eng, start := node.Engine(), time.Now()
	tables, err := eng.Tables(ctx)
	if err != nil || slices.ContainsFunc(tables, func(i engine.TableInfo) bool { return i.Name == t.name }) {
		return err
	}
	if t.file == "" {
		return errors.New("a file of " + t.name + " is needed: -" + t.name + " FILE")
	}
	partial := t.name + "_partial"
	create := "CREATE OR REPLACE TABLE " + partial + " (" + strings.Join(t.columns, " BIGINT, ") + " BIGINT)"
	if err := execOnce(ctx, node, create); err != nil {
		return err
	}
	if !isEmpty(t.file) { // else it has no columns
		if _, err := t.rows(eng).Share(node.Index(), node.Size()).InsertInto(ctx, partial); err != nil {
			return err
		}
	}
	if err := execOnce(ctx, node, "ALTER TABLE "+partial+" RENAME TO "+t.name); err != nil {
		return err
	}
	if node.Index() == 0 {
		fmt.Fprintf(notes, "%s loaded in %v\n", t.name, time.Since(start).Round(time.Millisecond))
	}
	return nil
}

func isEmpty(file string) bool {
	info, err := os.Stat(file)
	return err == nil && info.Mode().IsRegular() && info.Size() == 0
}

// rows returns the ids in the file. Without their type, ids of 0 and 1 would be read as BOOL.
func (t table) rows(eng *engine.Engine) *engine.DataFrame {
	var ids []engine.Expr
	var types []string
	for i, name := range t.columns {
		field := fmt.Sprint("c", i)
		ids, types = append(ids, engine.Col(field).As(name)), append(types, field+" BIGINT")
	}
	return engine.FromFile(eng, t.file).Option("types", strings.Join(types, ", ")).Select(ids...)
}

// execOnce runs a statement on node 0 when all nodes have called it, and then lets them go on.
func execOnce(ctx context.Context, node *app.Node, statement string) error {
	if err := node.Barrier(ctx, "before"); err != nil {
		return err
	}
	if node.Index() == 0 {
		if len(node.Alive()) < node.Size() {
			return errors.New("a node has died during the load")
		}
		if _, err := node.Engine().Exec(ctx, statement); err != nil {
			return err
		}
	}
	return node.Barrier(ctx, "after")
}
