package app

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestOneNodePutsAFrameAndOthersWaitForIt(t *testing.T) {
	const query = "SELECT i, DATE '2024-01-01' + i AS day, i::DECIMAL(30, 2) AS m, [i] AS l FROM RANGE(300) r(i)"
	show := func(d *engine.DataFrame) string {
		columns, _ := d.Schema(t.Context())
		rows, err := d.Collect(t.Context())
		if err != nil {
			t.Error(err)
			return ""
		}
		return fmt.Sprint(columns, slices.Collect(rows.All()), rows.Close())
	}
	for _, n := range []int{1, 3} {
		onNodes(t, n, func(ctx context.Context, node *Node) error {
			s, e, k := node.Store(), node.Engine(), Key{Name: "frame"}
			unsorted := engine.FromSQL(e, query)
			d := unsorted.OrderBy(engine.Desc(engine.Col("i")))
			if node.Index() == 0 {
				Core(e).ChunkRows = 50
				if err := errors.Join(Put(ctx, s, k, d), Put(ctx, s, k, d)); err != nil {
					return err
				}
				if err := Put(ctx, s, k, unsorted); !errors.Is(err, ErrValueExists) {
					t.Errorf("other rows: %v", err)
				}
				for _, bad := range []*engine.DataFrame{nil, d.Drop("x"), engine.FromSQL(engine.NewConn(e), query)} {
					if Put(ctx, s, node.Key("bad"), bad) == nil {
						t.Error("a wrong DataFrame was stored")
					}
				}
			}
			got, err := GetAndWait[*engine.DataFrame](ctx, s, k)
			if err != nil {
				return err
			} else if got, want := show(got), show(d); got != want {
				t.Errorf("\n got %.300s\nwant %.300s", got, want)
			}
			few := engine.FromSQL(e, "SELECT i FROM RANGE(5) r(i)")
			if got, want := show(got.LeftJoin(few, "i").Limit(3)), show(d.Limit(3)); got != want {
				t.Errorf("after a join:\n got %s\nwant %s", got, want)
			}
			if err := node.Barrier(ctx, "read"); err != nil || node.Index() != 0 {
				return err
			}
			err = s.Delete(ctx, k)
			if tables, _ := e.Tables(ctx); len(tables) > 0 {
				t.Errorf("tables are left: %v", tables)
			}
			return err
		})
	}
}

// exchange puts v on all nodes, and gets it again.
func exchange[T any](ctx context.Context, node *Node, name string, v T) error {
	if err := Put(ctx, node.Store(), Key{Name: name}, v); err != nil {
		return err
	}
	got, err := GetAndWait[T](ctx, node.Store(), Key{Name: name})
	if err == nil && !reflect.DeepEqual(got, v) {
		return fmt.Errorf("%v became %v", v, got)
	}
	return err
}

func TestTheStoreTakesGoValues(t *testing.T) {
	type point struct {
		x, y int
		At   time.Time
		Next *point
	}
	p, squares := point{1, 2, time.Unix(5, 6).UTC(), &point{}}, map[int]int{}
	for i := range 50 {
		squares[i] = i * i
	}
	onNodes(t, 2, func(ctx context.Context, node *Node) error {
		err := errors.Join(exchange(ctx, node, "int", 5), exchange(ctx, node, "point", p),
			exchange(ctx, node, "map", squares), exchange(ctx, node, "any", []any{1, "a", nil}))
		type point struct{ Y, X int }
		s := node.Store()
		_, errChanged := Get[point](ctx, s, Key{Name: "point"})
		_, errType := Get[string](ctx, s, Key{Name: "int"})
		for want, err := range map[string]error{
			"another definition":   errChanged,
			"int, not a string":    errType,
			ErrValueExists.Error(): Put(ctx, s, Key{Name: "int"}, 6),
			"only in its process":  Put(ctx, s, Key{Name: "func"}, func() {}),
			"a key of its own":     Put(ctx, s, Key{Name: "frames"}, []*engine.DataFrame{nil}),
		} {
			if !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("got %v, want %s", err, want)
			}
		}
		return err
	})
}

func TestStoredGoValuesKeepTheirBytes(t *testing.T) {
	layout := sha256.Sum256([]byte("1([]int slice (int int ))"))
	want := "\x0b\x00\x00\x00\x00\x00\x00\x00\x05[]int" + string(layout[:]) + "\x02\x0a\x00"
	if got, err := encodeValue([]int{5}); string(got) != want {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestALaterRunDropsTablesWithoutKeys(t *testing.T) {
	o := engine.Options{Dir: t.TempDir()}
	for round := range 2 {
		err := RunLocal(t.Context(), 1, ApplicationFunc(func(ctx context.Context, node *Node) error {
			s, k, d := node.Store(), node.Key("frame"), engine.FromSQL(node.Engine(), "SELECT 5 AS a")
			_, err := s.saveFrame(ctx, k, d) // as if the node died before it stored the key
			err = errors.Join(err, Put(ctx, s, k, d))
			if tables, _ := node.Engine().Tables(ctx); len(tables) != 2 {
				t.Errorf("run %d has %v, want the table of the key and its own orphan", round, tables)
			}
			return err
		}), o)
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestNoValueHidesAFrame(t *testing.T) {
	d := new(engine.DataFrame)
	for _, v := range []any{*d, []any{5, d}, map[string]any{"d": &d}, &struct{ d any }{d}} {
		if _, err := encodeValue(v); !strings.Contains(fmt.Sprint(err), "a key of its own") {
			t.Errorf("%T: %v", v, err)
		}
	}
	if _, err := encodeValue(struct{ Open func() *engine.DataFrame }{}); err != nil {
		t.Errorf("a type that only mentions one: %v", err)
	}
}

func TestAHomeSendsOnlyFramesForDelete(t *testing.T) {
	onNodes(t, 2, func(ctx context.Context, node *Node) error {
		if node.Index() != 0 {
			return nil
		}
		s, text, rows := node.Store(), node.KeyAt(1, "text"), node.KeyAt(1, "rows")
		d := engine.FromSQL(node.Engine(), "SELECT 5 AS a")
		if err := errors.Join(Put(ctx, s, text, "long"), Put(ctx, s, rows, d)); err != nil {
			return err
		}
		if b, err := s.get(ctx, text, s.run.getFrame); len(b) > 0 || err != nil {
			t.Errorf("got %q, %v", b, err)
		}
		err := errors.Join(s.Delete(ctx, text), s.Delete(ctx, rows))
		if tables, _ := node.Engine().Tables(ctx); len(tables) > 0 {
			t.Errorf("tables are left: %v", tables)
		}
		return err
	})
}

func TestUnsortedFramesAreEqualInAnyOrder(t *testing.T) {
	onNodes(t, 1, func(ctx context.Context, node *Node) error {
		put := func(rows ...int) error {
			return Put(ctx, node.Store(), node.Key("rows"), engine.FromStructs(node.Engine(), rows))
		}
		err := errors.Join(put(5, 5, 6), put(6, 5, 5))
		if err := put(7, 7, 6); !errors.Is(err, ErrValueExists) {
			t.Errorf("other rows: %v", err)
		}
		return err
	})
}

func TestPutRenamesNoColumn(t *testing.T) {
	err := RunLocal(t.Context(), 1, ApplicationFunc(func(ctx context.Context, node *Node) error {
		return Put(ctx, node.Store(), node.Key("rows"), engine.FromSQL(node.Engine(), "SELECT 5 AS a, 6 AS a"))
	}), engine.Options{Dialect: "duckdb"})
	if !strings.Contains(fmt.Sprint(err), "would be called a") {
		t.Errorf("got %v", err)
	}
}
