package exec

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/jsontext"
)

// unnestWorker finds the elements of lists in their text. It holds those of one batch at a time,
// however long a list is.
type unnestWorker struct {
	flatOutput
	node  *plan.FlatMap
	room  *vector.Room
	step  int // rows of a batch
	lists []listReader
	parts []*vector.Vec

	rows      []int32 // of the input, for each row of the next batch
	positions []int64 // of its elements, or 0
}

// listReader reads one list after the other.
type listReader struct {
	plan.List
	eval  *eval.Evaluator
	texts *vector.Vec
	paths nested.Paths

	cursor jsontext.Cursor
	text   string // of the current list; with a Separator, its rest
	open   bool   // its end has not been seen
	whole  bool   // it is its own only element

	// The elements for the next batch.
	keys, values []string
	absent       []bool
}

func newUnnestWorker(f *flatSink, out flatOutput) *unnestWorker {
	u := &unnestWorker{flatOutput: out, node: f.node, step: f.q.rows}
	for _, l := range f.node.Lists {
		u.lists = append(u.lists, listReader{List: l, eval: eval.New(l.X)})
	}
	for _, p := range f.node.Parts {
		u.parts = append(u.parts, new(vector.Vec))
		if p.Of <= plan.Length {
			path, _ := jsontext.ParsePath(p.Path)
			u.lists[p.List].paths.Add(path)
		}
	}
	u.room = vector.NewRoom(f.q.opt.Memory, u.run)
	return u
}

func (u *unnestWorker) push(b *vector.Batch) error { return u.room.Run(b) }

func (u *unnestWorker) run(b *vector.Batch) (err error) {
	for i := range u.lists {
		if u.lists[i].texts, err = u.lists[i].eval.Eval(b); err != nil {
			return err
		}
	}
	for row := range b.Len() {
		for i := range u.lists {
			u.lists[i].begin(row)
		}
		for at, found := int64(1), true; found; at++ {
			found = false
			for i := range u.lists {
				found = u.lists[i].next(b, len(u.rows)) || found
			}
			if !found && (at > 1 || !u.node.Outer) {
				break
			}
			u.rows, u.positions = append(u.rows, int32(row)), append(u.positions, at)
			if !found {
				u.positions[len(u.rows)-1] = 0
			}
			if len(u.rows) == u.step {
				if err := u.flush(b); err != nil {
					return err
				}
			}
		}
	}
	return u.flush(b)
}

// begin goes to the list in a row.
func (l *listReader) begin(row int) {
	if l.open = !l.texts.IsNull(row); !l.open {
		return
	}
	l.text = l.texts.Text(row)
	if l.Separator != "" {
		return
	}
	first := jsontext.First(l.text)
	l.cursor, l.whole = jsontext.Cursor{}, l.Members && first != '[' && first != '{' && first != 0 && jsontext.IsValue(l.text)
	if first == '[' || l.Members {
		l.cursor = jsontext.NewCursor(l.text)
	}
}

// next makes the next element that of a row of the next batch, and reports whether there is one.
func (l *listReader) next(b *vector.Batch, row int) (found bool) {
	var key, value string
	found = l.open
	switch {
	case !l.open:
	case l.Separator != "":
		value, l.text, l.open = strings.Cut(l.text, l.Separator)
	case l.whole:
		value, l.open = strings.TrimSpace(l.text), false
	default:
		key, value = l.cursor.Next()
		found, l.open = value != "", value != ""
		if !found && !l.cursor.Complete() && !function.IsBlank(l.text) && l.text != "null" {
			effect, advice := "UNNEST found no whole JSON array in", "JSON_EACH takes objects, and STRING_SPLIT makes a list of a text"
			if l.Members {
				effect, advice = "JSON_EACH found no whole JSON in", "JSON_VALID tells which values are"
			}
			lose(b, l, l.X.String(), effect, l.text, advice)
		}
	}
	l.values, l.absent = append(l.values[:row], value), append(l.absent[:row], !found)
	if l.Members {
		if key == "" && !l.whole {
			key = "[" // any index
		}
		l.keys = append(l.keys[:row], key)
	}
	return found
}

// lose counts a value for a warning.
func lose(b *vector.Batch, site any, name, effect, value, advice string) {
	b.Lose(site, loss.Loss{Column: name, Effect: effect, Example: strings.Clone(function.Quote(value)), Advice: advice, Rows: 1})
}

// flush passes on the rows so far.
func (u *unnestWorker) flush(b *vector.Batch) error {
	rows, n := u.rows, len(u.rows)
	if n == 0 {
		return nil
	}
	for i := range u.lists {
		u.lists[i].paths.Find(u.lists[i].values[:n])
	}
	for i := range u.node.Parts {
		u.fill(b, u.parts[i], &u.node.Parts[i])
	}
	u.rows, u.positions = u.rows[:0], u.positions[:0]
	u.added.SetCols(n, u.parts)
	return u.emit(b, rows)
}

// fill makes v a part of the elements so far.
func (u *unnestWorker) fill(b *vector.Batch, v *vector.Vec, p *plan.Part) {
	v.Reset(p.Type.Storage, len(u.rows))
	v.Borrowed = v.Type == column.String
	l := &u.lists[max(p.List, 0)]
	var found []string
	if p.Of <= plan.Length {
		found = l.paths.Next()
	}
	for i, at := range u.positions {
		switch {
		case at == 0 || p.List >= 0 && l.absent[i]:
			v.Set(i, column.Null(v.Type))
		case p.Of == plan.Value:
			if !nested.Set(v, i, found[i], &p.Type) {
				lose(b, p, p.Name, "UNNEST gave NULL for", found[i], "it is not of the type "+p.Type.String())
			}
		case p.Of == plan.Length:
			v.Set(i, column.Value{Type: column.Int, Int: jsontext.Len(found[i]), Valid: jsontext.BeginsNested(found[i])})
		case p.Of == plan.Position:
			v.Int[i] = at
		case p.Of == plan.Text:
			v.Str[i] = l.values[i]
		case l.keys[i] == "[":
			v.Str[i] = strconv.FormatInt(at-1, 10)
		default:
			v.Set(i, column.Value{Type: column.String, Str: jsontext.Text(l.keys[i]), Valid: l.keys[i] != ""})
		}
	}
}
