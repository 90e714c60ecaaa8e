package conform

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// Table is the table that gets the rows. A cluster.Writer is one.
type Table interface {
	// Fields returns the columns, or nil if the table is new.
	Fields() []column.Field
	Kinds() sqltype.Kinds
	// Declared returns what the maker of the table has said about a column.
	Declared(col int) sqltype.Declaration
	// First reports whether the table has no rows yet.
	First() bool
}

// Conformer gives the chunks of a write the form in which their table stores them. It applies the
// Rule of each column, gives dates and amounts the column's spelling, and notes the shapes of nested
// values that widen theirs. A nil Conformer changes nothing. Several goroutines may pass chunks.
type Conformer struct {
	sqltype.Schema
	w        Table
	isStrict bool
	from     sqltype.Kinds // the new rows' kinds, as far as a file or the user has said
	casts    bool          // the file is columnar, so numbers may have another storage type
	losses   loss.Tally

	zone  Zone               // in which the texts of a file are read
	lacks func(col int) bool // the column does not come from that file

	unchanged map[int]bool          // see SetUnchanged
	isDumped  bool                  // see SetDumped
	converted []int                 // see SetConverted
	widths    map[int]*sqltype.Tree // the full types of the nested columns that a query has made

	mu       sync.Mutex
	admitted []bool               // the marks that all chunks of the file have; nil before the first
	shapes   map[int]*shapes.Tree // the new rows' shapes, for columns that declare none
	wider    map[int]bool         // an integer is beyond its width, by column
	foreign  map[int]bool         // some chunk has shown another order of day and month, by column
	guessed  map[int]bool         // some chunk has shown none, and was read in that of the table
	// unclear has a date of each column whose order nothing has shown, or "" once a chunk has.
	unclear map[int]string
}

// New returns nil unless w appends to a table that may change values. dates is the option of this
// name.
func New(w Table, isStrict bool, dates string) *Conformer {
	mayCutTexts := isStrict && slices.ContainsFunc(w.Fields(), func(f column.Field) bool { return f.Type == column.String })
	if w.Fields() == nil || len(w.Kinds()) == 0 && !mayCutTexts {
		return nil
	}
	c := newConformer(w)
	c.Schema, c.isStrict = sqltype.Schema{Columns: w.Fields(), Kinds: w.Kinds()}, isStrict
	order, _ := times.ParseOrder(dates) // commit reports the error
	for col, k := range c.Kinds {
		if k.Of.IsTime() && order != 0 {
			c.from.Set(col, sqltype.Kind{Of: k.Of, Order: order})
		} else if k.IsNested() && !w.Declared(col).Given {
			c.shapes[col] = &shapes.Tree{}
			if name := w.Declared(col).Name; name != "" {
				c.widths[col] = sqltype.NewTree(c.Type(col).AsDeclared(name))
			}
		}
	}
	return c
}

// newConformer returns a Conformer without columns.
func newConformer(w Table) *Conformer {
	return &Conformer{
		w: w, unchanged: map[int]bool{}, widths: map[int]*sqltype.Tree{}, shapes: map[int]*shapes.Tree{},
		wider: map[int]bool{}, foreign: map[int]bool{}, guessed: map[int]bool{}, unclear: map[int]string{},
	}
}

// From says that the values of a column have a kind, and are not plain text.
func (c *Conformer) From(col int, k sqltype.Kind) {
	if c != nil {
		c.from.Set(col, k.Base())
	}
}

// Sources returns the kinds of the new rows, as far as they are known.
func (c *Conformer) Sources() sqltype.Kinds {
	if c == nil {
		return nil
	}
	return c.from
}

// SetUnchanged says that the values of a column were read from it, or are written as those are.
// They stay as they are.
func (c *Conformer) SetUnchanged(col int) {
	if c == nil {
		return
	}
	c.unchanged[col] = true
	if c.shapes[col] != nil {
		c.shapes[col].Widen(c.Type(col))
	}
}

// SetDumped is SetUnchanged for all columns with times or amounts, but nested values must be JSON.
func (c *Conformer) SetDumped() {
	if c == nil {
		return
	}
	c.isDumped = true
	for col, k := range c.Kinds {
		if k.HasSpelledValues() {
			c.SetUnchanged(col)
		}
	}
}

// Unchanged returns the columns of SetUnchanged.
func (c *Conformer) Unchanged() []int {
	if c == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(c.unchanged))
}

// MayWiden reports whether the new rows may change the type of a column.
func (c *Conformer) MayWiden() bool { return c != nil && len(c.shapes) > 0 }

// Chunk returns the columns of a chunk as the table takes them. dicts has the dictionaries of those
// with codes.
func (c *Conformer) Chunk(arrays []*column.Array, dicts []*column.DictBuilder) ([]*column.Array, error) {
	return c.chunk(sor.Chunk{Arrays: arrays, Dicts: dicts}, nil)
}

func (c *Conformer) chunk(given sor.Chunk, found *readoptions.Findings) ([]*column.Array, error) {
	if c == nil || len(given.Arrays) != len(c.Columns) {
		return given.Arrays, nil
	}
	arrays := slices.Clone(given.Arrays)
	for col := range c.Columns {
		a := *arrays[col]
		if !c.mayChange(col, &a, given.Dicts) || !AddDict(&a, col, given.Dicts) {
			continue
		}
		stored, err := c.column(col, &a, at(given.Spellings, col), at(given.Admitted, col), found)
		if err != nil {
			return nil, err
		} else if stored != &a {
			arrays[col] = stored
		}
	}
	for col := range c.widths {
		c.noteWidths(col, *arrays[col], given.Dicts)
	}
	return arrays, nil
}

// at returns an element, or the zero value if the slice is too short.
func at[T any](all []T, i int) (element T) {
	if i < len(all) {
		element = all[i]
	}
	return element
}

// mayChange reports whether an array needs a look at all.
func (c *Conformer) mayChange(col int, a *column.Array, dicts []*column.DictBuilder) bool {
	t := c.Type(col)
	switch {
	case a.Type != t.Storage:
		return c.casts // else Commit refuses it
	case a.Stats.Nulls == int64(a.N):
		return false
	case c.unchanged[col]:
		return c.isDumped && t.IsNested() && AddDict(a, col, dicts) && !allStrings(a, jsontext.Valid)
	case t.IsOnly(column.String):
		return c.isStrict && c.w.Declared(col).Name != ""
	}
	return t.Of != column.NoKind || t.Sub == sqltype.UUID || t.Sub == sqltype.Float32
}

// column returns what the table stores for a, which may be a itself. s is the spelling of a text
// file; without one the array's own values decide. isAdmitted is the mark of its reader. For
// found, see FileChunk.
func (c *Conformer) column(
	col int, a *column.Array, s readoptions.Spelling, isAdmitted bool, found *readoptions.Findings,
) (_ *column.Array, err error) {
	t, from := c.Type(col), sqltype.NewType(a.Type, c.from.At(col))
	if t.Of.IsTime() && a.Type == t.Storage {
		return c.dateColumn(col, a, s, isAdmitted || c.IsConverted(col), found)
	}
	if t.Of == column.Time && c.crossesZone(col) {
		if a, err = c.acrossZone(col, a); err != nil {
			return nil, err
		}
	}
	if t.Of == column.Amount && from.Of == column.NoKind && a.Type == column.String {
		from.Kind = otherSeparator(a, s, t.Point)
	}
	if !isAdmitted {
		if rule := c.ruleOf(col); rule.mayChange(a, from) {
			a, err = rule.admitArray(a, from, &c.losses, found)
		}
	}
	if err != nil || c.shapes[col] == nil {
		return a, err
	}
	return c.openColumn(col, a, from)
}

// ruleOf returns a Rule for a column.
func (c *Conformer) ruleOf(col int) *Rule {
	of := Column{
		Name: c.Columns[col].Name, Type: c.Type(col).AsDeclared(c.w.Declared(col).Name),
		Widens: c.shapes[col] != nil, IsStrict: c.isStrict,
	}
	if c.hasZone(col) && !c.hasTypedTimes(col) {
		of.Zone = c.zone
	}
	r := NewRule(of)
	r.followsFile = c.IsConverted(col)
	return r
}

// AddDict gives a column with codes its dictionary so far. It reports false if there is none, as
// for values from the name of a file.
func AddDict(a *column.Array, col int, dicts []*column.DictBuilder) bool {
	if a.Layout >= column.Code8 && a.Layout <= column.Code32 && a.Dict == nil {
		if col >= len(dicts) || dicts[col] == nil {
			return false
		}
		a.Dict = dicts[col].Partial()
	}
	return true
}

// openColumn notes the shape of nested values for a column that declares none. They stay, except for
// quoted numbers in the place of DECIMALs, since these parts do not widen.
func (c *Conformer) openColumn(col int, a *column.Array, from sqltype.Type) (*column.Array, error) {
	own := shapeOf(a, from, c.Type(col))
	to := own.ZipParts(c.Type(col), func(part, stored sqltype.Type) sqltype.Type {
		if (part.IsOnly(column.String) || part.IsAnyJSON()) && stored.Of == column.Decimal {
			return stored
		}
		return part
	})
	c.mu.Lock()
	c.shapes[col].Widen(own)
	c.mu.Unlock()
	if to.Is(own) {
		return a, nil
	}
	x := plan.NewColumn(0, c.Columns[col].Name, own)
	return c.computed(col, a, plan.TypedCall(function.DecimalParts, to, x, plan.TypeArg(own), plan.TypeArg(to)))
}

// computed returns a column of the table with the values of x, an expression over a.
func (c *Conformer) computed(col int, a *column.Array, x plan.Expr) (*column.Array, error) {
	ev := eval.New(x)
	return rebuild(a, c.Type(col), func(v *vector.Vec, to *column.Builder) error {
		b := vector.NewBatch(v.Len(), []*vector.Vec{v})
		b.Losses = &c.losses
		out, err := ev.Eval(b)
		if err == nil {
			out.AppendTo(to, 0, out.Len())
		}
		return err
	})
}

// noteWidths notes if nested values exceed the widths that a query has given their column.
func (c *Conformer) noteWidths(col int, a column.Array, dicts []*column.DictBuilder) {
	c.mu.Lock()
	known := c.wider[col]
	c.mu.Unlock()
	if !known && AddDict(&a, col, dicts) && c.widths[col].ExceedsWidths(&a) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.wider[col] = true
	}
}

// otherSeparator returns the kind of amounts that have another decimal separator than point, the
// column's. Otherwise it returns the zero Kind. Unless their file has decided, the values do.
func otherSeparator(a *column.Array, s readoptions.Spelling, point byte) (k sqltype.Kind) {
	if s.Point != 0 && s.Point != cmp.Or(point, '.') {
		return sqltype.Kind{Of: column.Amount, Point: s.Point}
	} else if s.IsFinal || point == 0 {
		return k
	}
	var shown sqltype.Separators
	for row := 0; row < a.N && shown.Point(point) != point; row++ {
		amount, _ := sqltype.ParseAmount(a.Value(row).Str, point)
		shown.Add(&amount)
	}
	if own := shown.Point(point); own != 0 && own != point {
		return sqltype.Kind{Of: column.Amount, Point: own}
	}
	return k
}

// shapeOf returns the type of nested values, which have the type from or are plain text. to is the
// type of their column.
func shapeOf(a *column.Array, from, to sqltype.Type) sqltype.Type {
	if from.IsNested() && !from.IsAnyJSON() {
		return from
	}
	own := shapes.Tree{Depth: to.Depth()}
	a = a.Texts()
	for row := range a.N {
		if v := a.Value(row); v.Valid {
			own.Add(v.Str)
		}
	}
	return own.Type()
}

// Declare gives the segment the shapes of its rows, and of those of others that commit with it. It
// returns an error if its chunks may have been read in different orders.
func (c *Conformer) Declare(declared []sqltype.Declaration, others ...*Conformer) ([]sqltype.Declaration, error) {
	if c == nil {
		return declared, nil
	}
	c.mu.Lock() // rows that an UPDATE moves may still be on their way
	defer c.mu.Unlock()
	declared = append(declared, make([]sqltype.Declaration, max(0, len(c.Columns)-len(declared)))...)
	for col, f := range c.Columns {
		if c.foreign[col] && c.guessed[col] {
			return nil, fmt.Errorf("column %s: only some of the new rows show that day and month have another order than in "+
				"the table; %s", f.Name, plan.OrderHint)
		}
		if shape := c.shapes[col]; shape != nil {
			for _, o := range others {
				if o != nil && o.shapes[col] != nil {
					shape.Widen(o.shapes[col].Type())
					c.wider[col] = c.wider[col] || o.wider[col]
				}
			}
			declared[col].Kind = shape.Type().Kind
			if c.wider[col] {
				declared[col].Name = c.w.Declared(col).WithoutWidths().Name
			}
		}
	}
	return declared, nil
}

// Result is what the Conformer of a part has found. See there for the fields.
type Result struct {
	Losses           []loss.Loss
	Shapes           map[int][]byte
	Foreign, Guessed map[int]bool
	Wider            map[int]bool `json:",omitempty"`
	Admitted         []bool       `json:",omitempty"`
}

// Result returns what c has found, for Add.
func (c *Conformer) Result() *Result {
	if c == nil {
		return nil
	}
	r := &Result{Losses: c.losses.Take(), Shapes: map[int][]byte{}, Foreign: c.foreign, Guessed: c.guessed}
	r.Wider, r.Admitted = c.wider, c.admitted
	for col, shape := range c.shapes {
		r.Shapes[col] = []byte(shape.Type().Encode())
	}
	return r
}

// Add adds the result of a part.
func (c *Conformer) Add(r *Result) error {
	if c == nil || r == nil {
		return nil
	}
	c.losses.Sum(r.Losses...)
	c.noteMarks(r.Admitted)
	for col := range c.Columns {
		c.foreign[col], c.guessed[col] = c.foreign[col] || r.Foreign[col], c.guessed[col] || r.Guessed[col]
	}
	for col, shape := range c.shapes {
		t, err := sqltype.DecodeType(string(r.Shapes[col]))
		if err != nil {
			return err
		}
		shape.Widen(t)
		c.wider[col] = c.wider[col] || r.Wider[col]
	}
	return nil
}

// Warnings returns a warning for each column that has changed a value.
func (c *Conformer) Warnings() []string {
	if c == nil {
		return nil
	}
	c.countUnclear()
	warnings := c.losses.Warnings()
	for col, f := range c.Columns {
		if c.wider[col] {
			warnings = append(warnings, WarnOfWidening(f.Name, c.Type(col).AsDeclared(c.w.Declared(col).Name)))
		}
	}
	return warnings
}

// WarnOfWidening returns the warning about a column that had the type t from a query.
func WarnOfWidening(name string, t sqltype.Type) string {
	return fmt.Sprintf("%s: a value does not fit the type %s, so its integers are now BIGINT; "+
		"after ALTER COLUMN … TYPE, a strict table refuses such values", name, t.NameIn(sqltype.AllDialects))
}
