package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// step is a change of a node, for scripts that run with crashes and failures.
type step struct {
	op   string // load, append, drop, rename, put, delete
	name string
	to   string // of rename; the value of put
	seed int64  // of load and append
}

func (s step) String() string { return strings.TrimSpace(fmt.Sprint(s.op, " ", s.name, " ", s.to)) }

// script has every kind of change, tables with one chunk and with several, and names that are used
// again.
var script = []step{
	{op: "load", name: "a", seed: 1},
	{op: "load", name: "b", seed: 2},
	{op: "rename", name: "a", to: "c"},
	{op: "load", name: "c", seed: 2}, // fails, unless the renaming has failed
	{op: "put", name: "k", to: "value"},
	{op: "load", name: "a", seed: 3},
	{op: "append", name: "a", seed: 2},
	{op: "drop", name: "b"},
	{op: "rename", name: "a", to: "b"},
	{op: "load", name: "a", seed: 0},
	{op: "drop", name: "b"},
	{op: "delete", name: "k"},
	{op: "drop", name: "c"},
	{op: "put", name: "k", to: "other"},
}

// stepSample returns the table that a step loads. It has one row in each chunk.
func stepSample(seed int64) sample {
	return sample{seed: seed, rows: int(seed), chunkRows: 1, columns: 2}
}

// run does the step on a node.
func (s step) run(n *Node) error {
	ctx := context.Background()
	switch s.op {
	case "load":
		return stepSample(s.seed).load(n, s.name)
	case "append":
		return stepSample(s.seed).append(n, s.name, 0, int(s.seed))
	case "drop":
		return n.Drop(ctx, s.name)
	case "rename":
		return n.Rename(ctx, s.name, s.to)
	case "put":
		return n.Store().Put(ctx, Key{Name: s.name}, []byte(s.to))
	case "delete":
		return n.Store().Delete(ctx, Key{Name: s.name})
	}
	return errors.New("no such step")
}

// state is what a node has: the seed of the sample of each table under t/NAME, with those of its
// segments after a +, and each value under v/NAME.
type state map[string]string

// apply returns the state after the step. It returns false if the step fails in that state.
func (s step) apply(before state) (state, bool) {
	after, name, to := maps.Clone(before), "t/"+s.name, "t/"+s.to
	if s.op == "put" || s.op == "delete" {
		name = "v/" + s.name
	}
	_, have := before[name]
	switch s.op {
	case "load":
		after[name] = fmt.Sprint(s.seed)
		return after, !have
	case "append":
		after[name] += fmt.Sprint("+", s.seed)
		return after, have
	case "drop", "delete":
		delete(after, name)
		return after, have
	case "rename":
		_, taken := before[to]
		after[to] = after[name]
		delete(after, name)
		return after, have && !taken
	}
	after[name] = s.to
	return after, !have || before[name] == s.to
}

// read returns the state of a node. It reads everything.
func read(n *Node) (state, error) {
	got := state{}
	for _, name := range n.Tables() {
		t, err := n.Table(context.Background(), name)
		if err != nil {
			return nil, err
		}
		pieces := []*Table{t}
		if t.version != nil {
			pieces = t.version.pieces
		}
		err = t.Damage()
		var seeds []string
		for _, p := range pieces {
			err = errors.Join(err, stepSample(p.Rows()).compare(p))
			seeds = append(seeds, fmt.Sprint(p.Rows()))
		}
		got["t/"+name] = strings.Join(seeds, "+")
		if err := errors.Join(err, t.Release()); err != nil {
			return nil, fmt.Errorf("table %s: %w", name, err)
		}
	}
	v, err := n.Store().Get(context.Background(), Key{Name: "k"})
	if err == nil {
		got["v/k"] = string(v)
	} else if !errors.Is(err, ErrNoValue) {
		return nil, err
	}
	return got, nil
}

// litter returns the files of a directory that do not belong to the state.
func litter(disk *vfstest.Disk, dir string, s state) (extra []string) {
	entries, values, packs := 0, 0, map[string]bool{}
	files := disk.Files(dir)
	for _, f := range slices.Sorted(maps.Keys(files)) {
		kind, id := storage.Classify(filepath.Base(f))
		switch kind {
		case entrySuffix:
			entries++
		case valueSuffix:
			values++
		case packSuffix:
			packs[id] = true
			if files[filepath.Join(dir, id+entrySuffix)] != nil {
				continue
			}
			if !bytes.Contains(files[f], []byte(storage.ValueID{Kind: storage.EntryValue}.Name(id))) {
				extra = append(extra, f)
			}
			entries++
		case nodeFile, nodeCopy:
		default:
			if filepath.Base(f) != lockFile {
				extra = append(extra, f)
			}
		}
	}
	wantValues := 0
	if s["v/k"] != "" {
		wantValues = 1
	}
	segments := strings.Count(strings.Join(slices.Collect(maps.Values(s)), ""), "+")
	if wantEntries := len(s) - wantValues + segments; entries != wantEntries || len(packs) != wantEntries || values != wantValues {
		extra = append(extra, fmt.Sprintf("%d entries, packs of %d tables, %d values", entries, len(packs), values))
	}
	return extra
}

var idPattern = regexp.MustCompile(`[a-z2-7]{26}|[0-9a-f]{40}`)

// TestOperations shows the order of the disk operations of each change.
func TestOperations(t *testing.T) {
	disk := vfstest.NewDisk()
	var n *Node
	names := map[string]string{}
	datadriven.RunTest(t, "testdata/operations", func(t *testing.T, td *datadriven.TestData) string {
		before := len(disk.Ops())
		var err error
		switch td.Cmd {
		case "open":
			n, err = openDisk(disk)
		case "close":
			err = n.Close()
		default:
			s := step{op: td.Cmd, name: td.CmdArgs[0].Key}
			td.MaybeScanArgs(t, "to", &s.to)
			td.MaybeScanArgs(t, "chunks", &s.seed)
			err = s.run(n)
		}
		var b strings.Builder
		for _, op := range disk.Ops()[before:] {
			if !op.Changes() || op.Kind == "write" {
				continue
			}
			line := strings.ReplaceAll(op.String(), dataDir+string(filepath.Separator), "")
			line = idPattern.ReplaceAllStringFunc(line, func(id string) string {
				if names[id] == "" {
					names[id] = fmt.Sprint("ID", len(names)+1)
				}
				return names[id]
			})
			b.WriteString(line + "\n")
		}
		if err != nil {
			fmt.Fprintln(&b, "error:", err)
		}
		return b.String()
	})
}
