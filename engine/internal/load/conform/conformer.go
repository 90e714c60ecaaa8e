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
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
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

// Conformer gives the values of a new segment the meaning of their columns, whatever their way in:
// a DATE drops the time of day, dates in another order are rewritten, a DECIMAL rounds, and a
// nested value gets the declared shape, or widens one that came from values. A spelling that has
// this meaning already stays. A nil conformer changes nothing. Several goroutines may call chunk.
type Conformer struct {
	sqltype.Schema
	w      Table
	from   sqltype.Kinds // the new rows' kinds, as far as a file or the user has said
	casts  bool          // numbers may have another storage type
	losses loss.Tally

	readsFile bool
	lacks     func(col int) bool // the column does not come from the file
	zone      Zone
	screened  map[int]bool // a converter has checked the texts, by column

	unchanged map[int]bool          // see Writer.Unchanged
	widths    map[int]*sqltype.Tree // the full types of the nested columns that a query has made

	mu      sync.Mutex
	shapes  map[int]*shapes.Tree // the new rows' shapes, for columns that declare none
	wider   map[int]bool         // an integer is beyond its width, by column
	foreign map[int]bool         // some chunk has shown another order of day and month, by column
	guessed map[int]bool         // some chunk has shown none, and was read in that of the table
}

// New returns nil unless w appends to a table with kinds. dates is the option of this
// name.
func New(w Table, dates string) *Conformer {
	if w.Fields() == nil || len(w.Kinds()) == 0 {
		return nil
	}
	c := &Conformer{Schema: sqltype.Schema{Columns: w.Fields(), Kinds: w.Kinds()}, w: w,
		unchanged: map[int]bool{}, foreign: map[int]bool{}, guessed: map[int]bool{}, shapes: map[int]*shapes.Tree{}}
	c.wider, c.widths = map[int]bool{}, map[int]*sqltype.Tree{}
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
// with codes. spellings are those of a text file; without them the chunk's own values decide.
func (c *Conformer) Chunk(
	arrays []*column.Array, dicts []*column.DictBuilder, spellings ...readoptions.Spelling,
) (_ []*column.Array, err error) {
	if c == nil || len(arrays) != len(c.Columns) {
		return arrays, nil
	}
	arrays = slices.Clone(arrays)
	for col := 0; col < len(c.Columns) && err == nil; col++ {
		a, t, from := *arrays[col], c.Type(col), sqltype.NewType(arrays[col].Type, c.from.At(col))
		// Commit refuses another type.
		if a.Type == t.Storage && (a.Stats.Nulls == int64(a.N) || t.Of == column.NoKind && t.Sub != sqltype.UUID ||
			c.unchanged[col]) || a.Type != t.Storage && !c.casts {
			continue
		}
		if !AddDict(&a, col, dicts) {
			continue
		}
		var spelling readoptions.Spelling
		if col < len(spellings) {
			spelling = spellings[col]
		}
		a.Stats.Times = withOrder(a.Stats.Times, spelling.Order)
		if t.Of == column.Amount && from.Of == column.NoKind && a.Type == column.String {
			from.Kind = otherSeparator(&a, spelling, t.Point)
		}
		var changed *column.Array
		switch {
		case t.RoundsDigits() && from.Of != column.Amount && (a.Type != column.Bool && t.StoresDigits() || a.Type == column.String):
			changed, err = c.digitColumn(col, &a)
		case a.Lengths == times.Clocks && t.Of == column.Time, a.Lengths == times.Durations && t.Of == column.Interval:
		case a.Type != t.Storage:
			changed, err = c.converted(col, &a, from)
		case t.Sub == sqltype.UUID:
			changed, err = c.respelled(col, &a)
		case c.readsInZone(col):
			var read *column.Array
			if read, err = c.inZone(col, &a); err == nil {
				read.Stats.Times = withOrder(read.Stats.Times, spelling.Order)
				changed, err = c.dateColumn(col, read, spelling)
			}
			if changed == nil && read != &a {
				changed = read
			}
		case t.Of.IsTime():
			changed, err = c.dateColumn(col, &a, spelling)
		case c.isConverted(col, &a):
		case c.shapes[col] != nil || t.IsAnyJSON():
			changed, err = c.openColumn(col, &a, from)
		case (t.Of == column.Time || t.Of == column.Interval) && allStrings(&a, t.Has):
		case t.Of == column.Decimal && a.Type == column.Float && function.AreRounded(a.F64, int(t.Scale)):
		case t.Of == column.Decimal, t.Of == column.Time, t.Of == column.Interval, t.IsNested() && from != t, t.Of.IsNumber() && from.Of == column.Amount:
			changed, err = c.converted(col, &a, from)
		}
		if changed != nil {
			arrays[col] = changed
		}
	}
	for col := 0; col < len(c.Columns) && err == nil; col++ {
		if c.isFloat32(col) && arrays[col].Type == column.Float {
			arrays[col], err = c.float32Column(col, arrays[col])
		}
		if c.widths[col] != nil {
			c.noteWidths(col, *arrays[col], dicts)
		}
	}
	return arrays, err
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

// openColumn notes the shape of nested values for a column that declares none. It returns nil if
// they can stay. Quoted numbers in the place of DECIMALs cannot, since these parts do not widen.
func (c *Conformer) openColumn(col int, a *column.Array, from sqltype.Type) (*column.Array, error) {
	own := shapeOf(a, from, c.Type(col), func(v column.Value) { c.noteUnreadable(col, v) })
	if c.shapes[col] == nil {
		return nil, nil
	}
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
		return nil, nil
	}
	x := plan.NewColumn(0, c.Columns[col].Name, own)
	return c.computed(col, a, plan.TypedCall(function.DecimalParts, to, x, plan.TypeArg(own), plan.TypeArg(to)))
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

// shapeOf returns the type of nested values, which have the type from or are plain text. It passes
// those to wrong that are no JSON. to is the type of their column.
func shapeOf(a *column.Array, from, to sqltype.Type, wrong func(column.Value)) sqltype.Type {
	if from.IsNested() && !from.IsAnyJSON() {
		return from
	}
	own := shapes.Tree{Depth: to.Depth()}
	a = a.Texts()
	for row := range a.N {
		if v := a.Value(row); v.Valid && !own.Add(v.Str) {
			wrong(v)
		}
	}
	return own.Type()
}

// rebuild returns the array that f makes of the vectors of a.
func rebuild(a *column.Array, t sqltype.Type, f func(v *vector.Vec, to *column.Builder) error) (*column.Array, error) {
	to, v := t.NewBuilder(t.Storage, nil), &vector.Vec{}
	a = a.Texts()
	for lo := 0; lo < a.N; lo += vector.Size {
		vector.Load(v, a, lo, min(a.N-lo, vector.Size), nil)
		if err := f(v, to); err != nil {
			return nil, err
		}
	}
	return to.Finish(), nil
}

// note counts a value that a column has changed or does not understand.
func (c *Conformer) note(col int, effect, advice string, v column.Value) {
	c.losses.Sum(loss.Loss{Column: c.Columns[col].Name, Effect: "the type " + typeName(c.Type(col)) + " " + effect,
		Advice: advice, Example: (&plan.Const{Value: v}).String(), Rows: 1})
}

// noteUnreadable counts a text that is no value of its column's type. For a text file, the
// converter has done so, with its line.
func (c *Conformer) noteUnreadable(col int, v column.Value) {
	if !c.screened[col] {
		c.note(col, "cannot read", "they stay as they are", v)
	}
}

// noteBeyondRange counts a value that a cast refuses, but that tables have always taken.
func (c *Conformer) noteBeyondRange(col int, v column.Value) {
	c.losses.Sum(loss.Loss{
		Column: c.Columns[col].Name, Effect: "its type is not meant for", Example: (&plan.Const{Value: v}).String(),
		Advice: "they stay as they are; a CAST to that type refuses them", Rows: 1,
	})
}

// declaredType returns the type of a column with its domain.
func (c *Conformer) declaredType(col int) sqltype.Type {
	return c.Type(col).AsDeclared(c.w.Declared(col).Name)
}

// typeName returns the type of a column as its maker has written it.
func typeName(t sqltype.Type) string {
	if t.Sub == sqltype.UUID || t.Sub == sqltype.Float32 {
		return t.FullName()
	}
	if t.RoundsDigits() && !t.StoresDigits() {
		t.Of = column.Decimal
	}
	return t.Seen().Brief()
}

// converted returns a column of the type from in that of the table.
func (c *Conformer) converted(col int, a *column.Array, from sqltype.Type) (_ *column.Array, err error) {
	t, x := c.Type(col), plan.Expr(plan.NewColumn(0, c.Columns[col].Name, from))
	switch {
	case t.Of == column.Decimal:
		x = plan.ToDecimal(plan.CodeAsNumber(x), t)
	case t.IsNested():
		if name := shapeOf(a, from, t, func(column.Value) {}).MemberBeyond(t); name != "" {
			c.losses.Sum(loss.Loss{Column: c.Columns[col].Name, Effect: "its type has no place for",
				Rows: 1, AtLeast: true, Example: "the member " + times.Quote(name),
				Advice: "it is left out; a column of the type JSON keeps all members"})
		}
		if c.readsPartsInZone(col, from) {
			x = plan.ReadTimes(x, t, c.zone.Name, c.zone.Style)
		}
		x, err = plan.ConvertNested(x, t)
	default:
		x, err = plan.Assign(x, t)
	}
	if err != nil {
		return nil, fmt.Errorf("column %s: %w", c.Columns[col].Name, err)
	}
	return c.computed(col, a, x)
}

// computed returns a column of the table with the values of x, an expression over a.
func (c *Conformer) computed(col int, a *column.Array, x plan.Expr) (*column.Array, error) {
	t, ev, greatest := c.Type(col), eval.New(x), c.unsignedLimit(col)
	return rebuild(a, t, func(v *vector.Vec, to *column.Builder) error {
		b := vector.NewBatch(v.Len(), []*vector.Vec{v})
		b.Losses = &c.losses
		out, err := ev.Eval(b)
		if err != nil {
			return err
		}
		for i := range v.Len() {
			y := out.Value(i)
			if y.Valid && t.Of == column.Decimal && v.Type == column.Float && y.Float != v.Float[i] {
				c.noteRounded(col, v.Value(i))
			} else if y.Valid && t.Of == column.Decimal && t.Stored().StoresDigits() {
				c.noteIfLong(col, y)
			} else if y.Valid && t.RoundsDigits() {
				var digits []byte
				digits, y.Valid = c.appendFitted(nil, col, greatest, out, i)
				y.Str = string(digits)
			} else if y.Valid && !t.Has(y.Str) {
				y = c.unreadable(col, y)
			}
			to.Append(y)
		}
		return nil
	})
}

// unreadable returns what a column of times of day or intervals stores for another text.
func (c *Conformer) unreadable(col int, v column.Value) column.Value {
	if t, ok := times.Parse(v.Str, 0); ok && t.Clock && c.Kinds[col].Of == column.Time {
		c.note(col, "has dropped the day of", "CAST(… AS TIME) does so without a warning", v)
		day, _ := times.Day.Number(t)
		micros, _ := times.Micro.Number(t)
		return column.StringValue(string(times.AppendTimeOfDay(nil, micros-day*times.DayMicros)))
	}
	c.noteUnreadable(col, v)
	return v
}

// dateColumn returns a column of dates or timestamps, or nil if its notes show that it can stay.
func (c *Conformer) dateColumn(col int, a *column.Array, s readoptions.Spelling) (*column.Array, error) {
	to, given, n := c.Kinds[col], c.from.At(col).Order, sqltype.NotesOf(a.Stats)
	if n == nil {
		return nil, nil
	}
	from := sqltype.Kind{Order: to.Order | n.Orders&times.ShortYears}
	open := to.Unclear() || to.Order == 0 && c.w.First() && given == 0 // the new rows decide the order
	open = open && !s.IsOfOneFile
	c.mu.Lock()
	switch {
	case given.Known():
		from.Order = given
	case n.Orders.Known() && n.Orders|from.Order != from.Order:
		from.Order, c.foreign[col] = n.Orders, c.foreign[col] || !open
	case !n.Orders.Known() && n.NeedOrder+n.Short > 0 && to.Order.Known():
		c.guessed[col] = true
	}
	c.mu.Unlock()
	respell := !open && (from.Order|n.Orders|to.Order != to.Order || to.Order == 0 && n.NeedOrder > 0)
	isISO := n.Unit != 0 && !slices.ContainsFunc(n.Forms, times.Form.Verbatim)
	hasOnlyMidnights := isISO && c.screened[col] // the converter has cut the other times
	dropsTimes := to.Of == column.Date && n.Clock && !hasOnlyMidnights
	if !respell && !dropsTimes {
		return nil, nil
	}
	text := make([]byte, 0, 40)
	lacksOrder := s.Order == 0 && !to.Order.Known()
	isReported := lacksOrder && c.screened[col] && !c.casts // by the reader, with a line
	warnsOfOrder := respell && !isReported
	return rebuild(a, to.Type(), func(v *vector.Vec, b *column.Builder) error {
		for i := range v.Len() {
			x := v.Value(i)
			t, ok := from.Time(x.Str)
			if !ok {
				if t, ok = times.Parse(x.Str, times.OrdersOf(x.Str)); !ok && warnsOfOrder && times.OrdersOf(x.Str) != 0 {
					c.note(col, "does not know the order of day and month in", "they stay as they are, so write the year first; "+plan.OrderHint, x)
				}
			}
			switch own, read := to.Time(x.Str); {
			case !x.Valid || !ok:
			case to.Of == column.Date && t.Clock:
				day, _ := times.Day.Number(t)
				t.Clock = false
				if times.Day.Time(day) == t && read && own.Sec == t.Sec { // midnight is the date
					break
				} else if times.Day.Time(day) != t {
					c.losses.Sum(loss.OfTimeOfDay(c.Columns[col].Name, (&plan.Const{Value: x}).String()))
				}
				x.Str = string(times.Date.Append(text, times.Day.Time(day)))
			case respell && (!read || own != t) && t.Clock:
				x.Str = string(times.Full.Append(text, t))
			case respell && (!read || own != t):
				x.Str = string(times.Date.Append(text, t))
			}
			b.Append(x)
		}
		return nil
	})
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

// Result is what the conformer of a part has found. See conformer for the fields.
type Result struct {
	Losses           []loss.Loss
	Shapes           map[int][]byte
	Foreign, Guessed map[int]bool
	Wider            map[int]bool `json:",omitempty"`
}

// Result returns what c has found, for add.
func (c *Conformer) Result() *Result {
	if c == nil {
		return nil
	}
	r := &Result{Losses: c.losses.Take(), Shapes: map[int][]byte{}, Foreign: c.foreign, Guessed: c.guessed}
	r.Wider = c.wider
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
	warnings := c.losses.Warnings()
	for col, f := range c.Columns {
		if c.wider[col] {
			warnings = append(warnings, WarnOfWidening(f.Name, c.declaredType(col)))
		}
	}
	return warnings
}

// WarnOfWidening returns the warning about a column that had the type t from a query.
func WarnOfWidening(name string, t sqltype.Type) string {
	return fmt.Sprintf("%s: a value does not fit the type %s, so its integers are now BIGINT; "+
		"after ALTER COLUMN … TYPE, a strict table refuses such values", name, t.NameIn(sqltype.AllDialects))
}
