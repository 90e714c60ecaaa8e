package app

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/codec"
)

// A node that dies within Put or Delete may leave a table without a key. So the name of a table
// says for which keys and in which run it was made: app_frame_KEYS_RUN_RANDOM. For a key that
// ends with its run, KEYS is the word run.

const runFramePrefix = framePrefix + "run_"

// keysTag stands for the keys with a name on the nodes of this run.
func (s *Store) keysTag(name string) string {
	b := codec.AppendText(nil, name)
	for _, k := range s.locations(Key{Name: name}) {
		b = codec.AppendText(b, k.Home)
	}
	return fmt.Sprintf("%.10x", sha256.Sum256(b))
}

func (r *run) tag() string { return fmt.Sprintf("%.4x", sha256.Sum256([]byte(r.id))) }

func (s *Store) newTableName(k Key) string {
	prefix := runFramePrefix
	if _, forRun := cutRun(k); !forRun {
		prefix = framePrefix + s.keysTag(k.Name) + "_"
	}
	return prefix + s.run.tag() + "_" + strings.ToLower(rand.Text()[:16])
}

// tableIndex has the earlierTables, from their first use on.
type tableIndex struct {
	once   sync.Once
	tables map[string][]string
}

// earlierTables returns the tables that other runs have made for DataFrames, by their keysTag.
func (r *run) earlierTables() map[string][]string {
	tables, own := map[string][]string{}, r.tag()
	for _, name := range r.node.Tables() {
		rest, ok := strings.CutPrefix(name, framePrefix)
		if tags := strings.Split(rest, "_"); ok && len(tags) == 3 && tags[1] != own {
			tables[tags[0]] = append(tables[tags[0]], name)
		}
	}
	return tables
}

// dropOrphans drops the tables that earlier runs made for the keys with the name of k, and that
// none of these has. If a key cannot be read, all stay for a later run.
func (s *Store) dropOrphans(ctx context.Context, k Key) {
	if _, forRun := cutRun(k); forRun {
		return
	}
	s.earlier.once.Do(func() { s.earlier.tables = s.run.earlierTables() })
	orphans := slices.Clone(s.earlier.tables[s.keysTag(k.Name)])
	for _, k := range s.locations(Key{Name: k.Name}) {
		if len(orphans) == 0 {
			return
		}
		v, err := s.frameAt(ctx, k)
		if err != nil || s.run.isLost(k.Home) { // only the lost node may have the key
			return
		}
		orphans = slices.DeleteFunc(orphans, func(table string) bool { return table == v.table })
	}
	s.run.dropTables(ctx, orphans)
}

// dropTables drops tables that no key has. After an error, a later run tries again.
func (r *run) dropTables(ctx context.Context, tables []string) {
	for _, table := range tables {
		if err := r.dropTable(ctx, table); err != nil {
			r.log.Warn("a table without a key was not dropped", "table", table, "error", err)
		}
	}
}

// dropTable drops a table if it is there. The death of a node may leave open whether a drop has
// taken effect, so it tries once more for each other node.
func (r *run) dropTable(ctx context.Context, table string) (err error) {
	for range r.n {
		if err = r.engine.Drop(ctx, table); !errors.Is(err, engine.ErrUnknownOutcome) {
			break
		}
	}
	if errors.Is(err, engine.ErrNoTable) {
		return nil
	}
	return err
}

// tablesWith returns the tables whose names begin with prefix.
func (r *run) tablesWith(prefix string) []string {
	return slices.DeleteFunc(slices.Clone(r.node.Tables()), func(name string) bool {
		return !strings.HasPrefix(name, prefix)
	})
}
