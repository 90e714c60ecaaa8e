package sor

import (
	"bytes"
	"cmp"
	"fmt"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// The engine gives each column with a declared type a readoptions.Converter. The loops over a
// column collect the fields that they cannot read, and the Converter casts these together.

// castQueue has the fields of a column of the vector that wait for their cast.
type castQueue struct {
	rows  []int
	texts []string
	text  []byte // the strings of a column in which the cast has replaced some
}

func (q *castQueue) add(row int, text string) {
	q.rows, q.texts = append(q.rows, row), append(q.texts, text)
}

func (q *castQueue) clear() { q.rows, q.texts = q.rows[:0], q.texts[:0] }

// newConverter returns the Converter of column j, or nil.
func (rd *reader) newConverter(j int) readoptions.Converter {
	if rd.hasTypeOfTable(j) {
		return rd.newInsertConverter(j)
	}
	create, f := rd.o.SQL.Hooks.NewConverter, rd.schema.Fields[j]
	if create == nil || !rd.schema.Typed[j] {
		return nil
	}
	return create(rd.o.givenName(f.Name), f.Type)
}

// admitted returns Chunk.Admitted.
func (w *worker) admitted() (marks []bool) {
	for j, c := range w.converters {
		if c != nil && c.Admits() {
			marks = append(marks, make([]bool, j-len(marks))...)
			marks = append(marks, true)
		}
	}
	return marks
}

// needsCasts reports whether the casts of column j matter. Those of an unused one can only drop
// rows, or end the read.
func (w *worker) needsCasts(j int) bool {
	return w.converters[j] != nil && (!w.unused[j] || w.o.OnMismatch != MismatchNull)
}

func borrow(text []byte) string { return unsafe.String(unsafe.SliceData(text), len(text)) }

// castText returns a field that the parser has rejected as the text to cast.
func (w *worker) castText(text []byte, quoted bool) string {
	if quoted && bytes.ContainsAny(text, `"\`) {
		text = w.scanner.format.unescape(nil, text)
	}
	return borrow(trimBlanks(text))
}

// fieldBounds returns where a field of the vector starts and ends, with its quotes.
func (w *worker) fieldBounds(j, row int) (s, e uint32) {
	v := &w.scanner.vector
	place := v.column(j)[row*2*v.stride:]
	return place[0] + 2, place[1]
}

// field returns a field of the vector without its quotes.
func (w *worker) field(j, row int) (text []byte, quoted bool) {
	v := &w.scanner.vector
	s, e := w.fieldBounds(j, row)
	if s < e && v.buf[s] == '"' && v.quoted(s, e) {
		return v.buf[s+1 : e-1], true
	}
	return v.buf[s:e], false
}

// castQueued casts the queue of column j, and passes each value to set.
func (w *worker) castQueued(j int, set func(row int, v column.Value)) {
	q := &w.queue
	defer q.clear()
	if len(q.rows) == 0 || w.giveUp {
		return
	}
	for i, c := range w.converters[j].Convert(q.texts) {
		if i > 0 && q.rows[i] < q.rows[i-1] { // the screened rows may have earlier problems
			w.found = 0
		}
		w.atRow(q.rows[i])
		if c.Refusal != "" {
			w.giveUp = true // a row that is read alone ends the read
		} else if c.Misfit {
			w.nullMismatch(j, q.rows[i])
		} else if c.Effect != "" {
			text, quoted := w.field(j, q.rows[i])
			w.noteCast(j, c, q.texts[i], text, quoted)
		} else if c.Value.Valid && w.types[j] == column.Bool {
			w.rememberBool(j, q.rows[i], c.Value.Bool())
		}
		set(q.rows[i], c.Value)
	}
}

// rememberBool keeps the value that a cast has given to a field without a warning, by the text of
// the field with its quotes. A BOOL column has few texts, such as yes and no, and a cast is slow.
func (w *worker) rememberBool(j, row int, value bool) {
	const maxTexts, maxBytes = 32, 16
	s, e := w.fieldBounds(j, row)
	field := w.scanner.vector.buf[s:e]
	if len(w.castBools[j]) == maxTexts || len(field) > maxBytes {
		return
	}
	if w.castBools[j] == nil {
		w.castBools[j] = map[string]bool{}
	}
	w.castBools[j][string(field)] = value
}

// noteCast counts a value of column j that the cast of text has changed. The text of a number was
// made of its value, so the example is the field as it is written.
func (w *worker) noteCast(j int, c readoptions.Converted, text string, field []byte, quoted bool) {
	if w.types[j] != column.String {
		text = w.castText(field, quoted)
	}
	w.noteChange(j, c.Effect, cmp.Or(c.Example, text))
}

// castInts completes an INT column that has a Converter.
func (w *worker) castInts(j int, slots []int64) {
	w.screened = w.converters[j].ScreenInts(w.screened[:0], slots)
	for _, row := range w.screened {
		w.queue.add(row, column.IntValue(slots[row]).String())
	}
	w.castQueued(j, func(row int, v column.Value) { slots[row] = v.Int })
}

// castFloats completes a FLOAT column that has a Converter.
func (w *worker) castFloats(j int, slots []float64) {
	w.screened = w.screened[:0]
	if w.needsCasts(j) {
		w.screened = w.converters[j].ScreenFloats(w.screened, slots)
	}
	for _, row := range w.screened {
		w.queue.add(row, column.FloatValue(slots[row]).String())
	}
	w.castQueued(j, func(row int, v column.Value) { slots[row] = v.Float })
}

// extendTimes appends a column of times that need no cast, and reports whether it has. Only the
// first is screened: the builder has to parse them all, and finds those in another form.
func (w *worker) extendTimes(j int, text []byte, starts, ends []uint32) bool {
	c := w.converters[j]
	if w.unused[j] {
		return false
	}
	for i := range starts {
		if starts[i] <= ends[i] {
			if !c.PassesAllLike(text[starts[i]:ends[i]]) {
				return false
			}
			w.screened = c.ScreenTexts(w.screened[:0], text, starts[i:i+1], ends[i:i+1])
			return len(w.screened) == 0 && w.builders[j].ExtendLikeTimes(text, starts, ends)
		}
	}
	return false
}

// castStrings completes a STRING column that has a Converter. It returns the text to which starts
// and ends refer afterwards.
func (w *worker) castStrings(j int, text []byte, starts, ends []uint32) []byte {
	q := &w.queue
	w.screened = w.converters[j].ScreenTexts(w.screened[:0], text, starts, ends)
	for _, row := range w.screened {
		q.add(row, borrow(text[starts[row]:ends[row]]))
	}
	if len(q.rows) == 0 {
		return text
	}
	q.text = q.text[:0]
	set := func(row int, v column.Value) {
		starts[row], ends[row] = 1, 0
		if v.Valid {
			starts[row], ends[row] = uint32(len(q.text)), uint32(len(q.text)+len(v.Str))
			q.text = append(q.text, v.Str...)
		}
	}
	for row, s := range starts {
		if s <= ends[row] {
			set(row, column.StringValue(borrow(text[s:ends[row]])))
		}
	}
	w.castQueued(j, set)
	w.nulls = w.nulls[:0]
	return q.text
}

// castValue is value for a row that is read alone, with the cast.
func (w *worker) castValue(j int, text []byte, quoted bool) (column.Value, fit) {
	if w.repair {
		text = repaired(text)
	}
	field, isQuoted := text, quoted
	text, quoted = w.plainNumber(j, text, quoted)
	v, fit := w.value(j, text, quoted)
	if quoted && w.hasJSONValues(j) && !w.holdsNested(text) {
		v.Str = `"` + string(text) + `"`
	}
	if v.Valid && w.seeksUnclearDate[j] {
		w.noteUnclearDate(j, text)
	} else if w.types[j] == column.Bool {
		w.tally.evidence[j].addBool(text)
	}
	q := &w.queue
	defer q.clear()
	switch {
	case w.converters[j] == nil:
		return v, fit
	case fit == misfits:
		q.add(0, w.castText(text, quoted))
	case v.Valid && w.needsCast(j, &v):
		q.add(0, v.String())
	default:
		return v, fit
	}
	c := w.converters[j].Convert(q.texts)[0]
	w.tally.refusal = c.Refusal
	if c.Misfit {
		return c.Value, misfits
	}
	if c.Effect != "" {
		w.noteCast(j, c, q.texts[0], field, isQuoted)
	}
	return c.Value, fits
}

// refusalOf returns the reason why the table does not take a field for column j.
func (w *worker) refusalOf(j int, text []byte) string {
	return fmt.Sprintf("%s does not fit the type %s; with on_mismatch = 'null' such values become NULL, "+
		"and store_rejects drops and lists their rows", excerpt(text), w.converters[j].TypeName())
}

// refusal is the RowError for such a field.
type refusal struct {
	RowError
	code string
}

func (e *refusal) Unwrap() error    { return &e.RowError }
func (e *refusal) SQLState() string { return e.code }

// needsCast screens a single value of column j.
func (w *worker) needsCast(j int, v *column.Value) bool {
	c, one := w.converters[j], &w.single
	w.screened = w.screened[:0]
	switch v.Type {
	case column.Int:
		one.ints[0] = v.Int
		w.screened = c.ScreenInts(w.screened, one.ints[:])
	case column.Float:
		one.floats[0] = v.Float
		w.screened = c.ScreenFloats(w.screened, one.floats[:])
		v.Float = one.floats[0]
	case column.String:
		w.queue.text = append(w.queue.text[:0], v.Str...)
		w.starts[0], w.ends[0] = 0, uint32(len(v.Str))
		w.screened = c.ScreenTexts(w.screened, w.queue.text, w.starts[:1], w.ends[:1])
	}
	return len(w.screened) > 0
}

// singleValue is memory for needsCast.
type singleValue struct {
	ints   [1]int64
	floats [1]float64
}

// hasJSONValues reports whether column j of a JSON file has the type JSON. Its strings keep their
// quotes, unless they hold an object or an array.
func (w *worker) hasJSONValues(j int) bool {
	return w.rd.layout.Format == JSON && w.converters[j] != nil && w.converters[j].IsJSON()
}

// holdsNested reports whether the text between the quotes of a string is an object or an array.
func (w *worker) holdsNested(text []byte) bool {
	return jsontext.BeginsNested(borrow(text)) && jsontext.Valid(borrow(w.scanner.format.unescape(nil, text)))
}

// keepQuotes extends the strings of such a column to their quotes.
func (w *worker) keepQuotes(j int, starts, ends []uint32) {
	for row := range starts {
		if text, quoted := w.field(j, row); quoted && !w.holdsNested(text) {
			starts[row]--
			ends[row]++
		}
	}
}
