package sor

import (
	"bytes"
	"cmp"
	"fmt"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
)

// misfit is a problem that is not reported yet: a value that became NULL, or a row with too many
// fields.
type misfit struct {
	row, column int
	reason      string
}

// convert adds the values of the vector to the builders, a column at a time. If a row must be
// dropped or must end the read, it returns false and adds nothing: the caller must then read the
// rows one by one.
func (w *worker) convert(v *vector) bool {
	if len(v.wide) > 0 && w.rd.schema.First && !w.rd.schema.Named || w.tail && !w.noExtraFields() || v.hasLine(w.rd.layout.Header) {
		return false
	}
	if w.hasRefusedRow(v) {
		return false
	}
	before := w.builders[0].Len()
	w.mismatches = append(w.mismatches[:0], w.tally.mismatches...)
	w.changes = append(w.changes[:0], w.tally.findings.Changes...)
	w.misfits, w.giveUp = w.misfits[:0], false
	mayHaveNaN := false
	w.chooseLate()
	late := w.late.cols
	for j, t := range w.types {
		w.nulls, w.found = w.nulls[:0], 0
		isLate := len(late) > 0 && late[0] == j
		if isLate {
			late = late[1:]
		} else if w.defers(v, j) {
			continue
		} else if !w.lags(j) {
			padWithNulls(w.builders[j], before)
		}
		switch {
		case isLate:
			w.giveUp = !w.classifyStrings(j)
		case w.ignores(j):
			if !w.lags(j) {
				w.builders[j].ExtendBools(v.n)
			}
			w.giveUp = w.hasTooLarge(j)
		case t == column.Bool:
			w.bools(j)
		case t == column.Int:
			w.ints(j)
		case t == column.Float:
			w.floats(j)
		case w.rounded.At(j).StoresDigits():
			w.digitStrings(j)
		case w.classifyStrings(j):
			w.strings(j)
		default:
			w.giveUp = true
		}
		if w.giveUp {
			for _, b := range w.builders[:j+1] {
				b.Truncate(before)
			}
			copy(w.tally.mismatches, w.mismatches)
			w.restoreChanges()
			w.queue.clear()
			return false
		}
		for _, row := range w.nulls {
			w.builders[j].SetNull(before + row)
		}
		w.copyForFilter(j)
		mayHaveNaN = mayHaveNaN || len(w.nulls) > 0 || w.kinds[j].IsNumber()
	}
	w.addLate(before)
	w.watchVector()
	if mayHaveNaN {
		w.noteBareNaNs(v)
	}
	w.addShapes(v)
	w.addFiles(v.n, v.at)
	w.noteNulls(v.n, v.at)
	w.tally.rows += int64(v.n)
	w.settle()
	return true
}

// restoreChanges takes back the changes that were counted for the vector, or for a single row.
func (w *worker) restoreChanges() {
	w.tally.findings.Changes = append(w.tally.findings.Changes[:0], w.changes...)
}

// settle reports the problems found in the vector, in the order of its rows.
func (w *worker) settle() {
	v := &w.scanner.vector
	for _, r := range v.wide {
		w.tally.extra++
		if w.describes(-1) {
			w.misfits = append(w.misfits, misfit{r.row, len(w.types), w.extra(r.fields)})
		}
	}
	if len(w.misfits) == 0 {
		return
	}
	slices.SortFunc(w.misfits, func(a, b misfit) int {
		return cmp.Or(a.row-b.row, a.column-b.column)
	})
	for _, m := range w.misfits {
		if m.column == len(w.types) {
			m.column = -1
		}
		w.problem(v.at(m.row), m.column, m.reason)
	}
}

// bools reads a BOOL column.
func (w *worker) bools(j int) {
	v := &w.scanner.vector
	slots := w.builders[j].ExtendBools(v.n)
	w.converted.bools = slots
	place, stride := v.column(j), 2*v.stride
	digits, words := w.digitsAreBools(j), w.scanner.format != sorFormat
	found, hasWord := &w.tally.evidence[j], false
	for i := range slots {
		s, e := place[i*stride]+2, place[i*stride+1]
		switch c := v.buf[s] - '0'; {
		case digits && e-s == 1 && c <= 1:
			slots[i] = c == 1
		case words && e-s == 4 && string(v.buf[s:e]) == "true":
			slots[i], hasWord = true, true
		case words && e-s == 5 && string(v.buf[s:e]) == "false":
			slots[i], hasWord = false, true
		default:
			value, isKnown := w.castBools[j][string(v.buf[s:e])]
			if !isKnown {
				value = w.unusual(j, i, s, e).Bool()
			}
			slots[i] = value
			if s < e && !found.HasWord {
				text, _ := w.field(j, i)
				found.addBool(text)
			}
		}
	}
	found.HasWord = found.HasWord || hasWord
	w.castQueued(j, func(row int, v column.Value) { slots[row] = v.Bool() })
}

// unreadRows yields the rows whose fields a kernel has just left to other code.
func (w *worker) unreadRows(yield func(row int) bool) {
	for k, rows := range w.unread[:(w.scanner.n+7)/8] {
		for ; rows != 0; rows &= rows - 1 {
			if !yield(8*k + bits.TrailingZeros8(rows)) {
				return
			}
		}
	}
}

// ints reads an INT column.
func (w *worker) ints(j int) {
	v := &w.scanner.vector
	slots := w.builders[j].ExtendInts(v.n)
	w.converted.ints = slots
	place, stride, text := v.column(j), 2*v.stride, textOf(v.buf)
	v.fields(j).ReadInts(slots, w.unread[:])
	if watches := w.watches(j); watches || w.seeksAltered(j) {
		code := w.firstWithLeadingZero(j)
		w.giveUp = watches && code != nil
		if code != nil && w.seeksAltered(j) {
			w.noteAltered(j, code)
		}
	}
	for i := range w.unreadRows {
		s, e := place[i*stride]+2, place[i*stride+1]
		n, ok := text.int(s, e)
		if !ok || text.byte(s) == '+' && w.mayBeCode(j, v.buf[s:e]) {
			n = w.unusual(j, i, s, e).Int
		}
		slots[i] = n
	}
	if w.converters[j] != nil {
		w.castInts(j, slots)
	}
}

// floats reads a FLOAT column.
func (w *worker) floats(j int) {
	v := &w.scanner.vector
	slots := w.builders[j].ExtendFloats(v.n)
	w.converted.floats = slots
	place, stride, text := v.column(j), 2*v.stride, textOf(v.buf)
	if w.converters[j] != nil {
		defer w.castFloats(j, slots)
	}
	if w.spelling(j).PointsGroup { // 1.234 is an integer
		for i := range slots {
			slots[i] = w.unusual(j, i, place[i*stride]+2, place[i*stride+1]).Float
		}
		return
	}
	seeks := w.seeksAltered(j)
	v.fields(j).ReadFloats(slots, w.unread[:])
	for i := range w.unreadRows {
		s, e := place[i*stride]+2, place[i*stride+1]
		number := v.buf[s:e]
		f, ok := text.float(s, e)
		if !ok && (seeks || bytes.IndexByte(number, '.') > 0) { // without a point, it may be a code
			f, ok = unroundedFloat(number)
		}
		if !ok || seeks && hasLeadingZero(number) || w.mayBeCode(j, number) {
			f = w.unusual(j, i, s, e).Float
			seeks = seeks && w.seeksAltered(j)
		}
		slots[i] = f
	}
}

// classifyStrings notes what the fields of a STRING column show of its kind, and reports whether
// they can be read together.
func (w *worker) classifyStrings(j int) bool {
	if w.empty(j) && !w.absent(j) {
		return false
	}
	if w.rd.layout.Format != JSON {
		return true
	}
	w.tally.plain[j] = w.tally.plain[j] || w.hasPlain(j)
	return !w.hasMalformedWord(j)
}

// strings reads a STRING column that has passed classifyStrings.
func (w *worker) strings(j int) {
	v := &w.scanner.vector
	if w.unused[j] && !w.kinds[j].IsNumber() && !w.needsCasts(j) {
		w.builders[j].ExtendBools(v.n)
		return
	}
	starts, ends := w.starts[:v.n], w.ends[:v.n]
	quoted := v.values(j, 0, starts, ends)
	if w.giveUp = w.kinds[j].IsNumber() && !w.checkDigits(j, starts, ends); w.giveUp {
		return
	}
	if quoted && w.hasJSONValues(j) {
		w.keepQuotes(j, starts, ends)
	}
	text, casts := v.buf, w.needsCasts(j)
	needsText := casts || !w.unused[j]
	if v.escapes && quoted && needsText {
		text = w.unescape(starts, ends)
	}
	if w.repair && needsText {
		text = w.repairStrings(text, starts, ends)
	}
	if casts {
		if w.extendTimes(j, text, starts, ends) {
			return
		}
		w.findUnclearDate(j, text, starts, ends)
		if w.extendScreened(j, text, starts, ends) {
			return
		}
		text = w.castStrings(j, text, starts, ends)
		w.screenedCodes[j].isOff = len(w.screened) > 0
	}
	if w.unused[j] {
		w.builders[j].ExtendBools(v.n)
		return
	}
	w.builders[j].ExtendStrings(text, starts, ends)
	w.converted.text = text
}

// hasMalformedWord reports whether a field of column j in the vector is no value of JSON.
func (w *worker) hasMalformedWord(j int) bool {
	v := &w.scanner.vector
	place, stride := v.column(j), 2*v.stride
	for i := range v.n {
		s, e := place[i*stride]+2, place[i*stride+1]
		if c := v.buf[s]; c == '"' && !v.loose || c == '{' || c == '[' || s == e {
			continue
		}
		if !(v.buf[s] == '"' && v.quoted(s, e)) && !isJSONWord(v.buf[s:e]) {
			return true
		}
	}
	return false
}

// noExtraFields reports whether no row of the vector has a value after the last column.
func (w *worker) noExtraFields() bool {
	v := &w.scanner.vector
	place, stride := v.column(len(w.types)), 2*v.stride
	for i := range v.n {
		if place[i*stride]+2 != place[i*stride+1] {
			return false
		}
	}
	return len(v.wide) == 0
}

// hasPlain reports whether a field of column j in the vector is a JSON scalar, not an object or
// array.
func (w *worker) hasPlain(j int) bool {
	v := &w.scanner.vector
	place, stride := v.column(j), 2*v.stride
	for i := range v.n {
		if s, e := place[i*stride]+2, place[i*stride+1]; s != e && v.buf[s] != '{' && v.buf[s] != '[' {
			return true
		}
	}
	return false
}

// absent reports whether no field of column j in the vector has a value from which to infer a
// type.
func (w *worker) absent(j int) bool {
	v := &w.scanner.vector
	place, stride := v.column(j), 2*v.stride
	for i := range v.n {
		s, e := place[i*stride]+2, place[i*stride+1]
		if e != s && string(v.buf[s:e]) != `""` && !isMissing(bytes.Trim(v.buf[s:e], "\" \t")) {
			return false
		}
	}
	return true
}

// unescape returns a text with the values at the given positions of the vector's text, where two
// quotes within a quoted value have become one. It sets the positions to those in the new text.
func (w *worker) unescape(starts, ends []uint32) []byte {
	buf := w.scanner.buf
	w.text = w.text[:0]
	for i, s := range starts {
		e := ends[i]
		if int32(e-s) < 0 { // NULL
			starts[i], ends[i] = 1, 0
			continue
		}
		at := uint32(len(w.text))
		if buf[s-1] == '"' {
			w.text = w.scanner.format.unescape(w.text, buf[s:e])
		} else {
			w.text = append(w.text, buf[s:e]...)
		}
		starts[i], ends[i] = at, uint32(len(w.text))
	}
	return w.text
}

// digitsAreBools reports whether 0 and 1 are values of column j, if that is a BOOL.
func (w *worker) digitsAreBools(j int) bool {
	return w.scanner.format == sorFormat || w.rd.schema.Typed[j]
}

// value returns a field as a value of column j.
func (w *worker) value(j int, text []byte, quoted bool) (column.Value, fit) {
	v, fit := w.typed(j, text, quoted)
	if fit == misfits && w.ignores(j) {
		return column.Null(w.types[j]), fits
	}
	if fit == fits && !v.Valid {
		w.noteNull(j, text)
	}
	return v, fit
}

// typed is value for a column that is used.
func (w *worker) typed(j int, text []byte, quoted bool) (column.Value, fit) {
	if w.rounded.At(j).StoresDigits() {
		return w.asDecimal(j, text, quoted)
	}
	if w.kinds[j].IsNumber() {
		return w.asDigits(j, text, quoted)
	}
	return w.typedAs(j, w.types[j], text, quoted)
}

// typedAs is typed for a column that is read as the type t.
func (w *worker) typedAs(j int, t column.Type, text []byte, quoted bool) (column.Value, fit) {
	v, fit := w.formatOf(j).convert(text, quoted, t)
	isNumber := v.Valid && (v.Type == column.Int || v.Type == column.Float)
	if isNumber && w.changesKind(j, text, v) {
		return column.Null(v.Type), misfits
	}
	if isNumber && w.seeksAltered(j) && isAltered(text, v) {
		w.noteAltered(j, text)
	}
	if fit == misfits && quoted && w.rd.layout.Format == JSON && w.rd.schema.Typed[j] {
		text, quoted = w.scanner.format.unescape(nil, text), false
		v, fit = csvText{}.convert(text, false, t)
		isZero := v.Valid && v.Type == column.Float && v.Float == 0
		if isZero && w.seeksAltered(j) && isAltered(text, v) { // noteUnderflow leaves it to this
			w.noteAltered(j, text)
		}
	}
	if fit == misfits && t == column.Bool && w.digitsAreBools(j) {
		return convert(text, quoted, column.Bool)
	}
	if v.Valid && v.Type == column.Float {
		w.noteUnderflow(j, text, v.Float)
	}
	return v, fit
}

// unusual reads the value of a field that the loop over a column does not handle. The field is
// buf[s:e], with its quotes.
func (w *worker) unusual(j, row int, s, e uint32) column.Value {
	if s == e {
		w.nulls = append(w.nulls, row)
		return column.Value{}
	}
	w.atRow(row)
	text := w.scanner.buf[s:e]
	quoted := text[0] == '"' && w.scanner.quoted(s, e)
	if quoted {
		text = text[1 : len(text)-1]
	}
	if w.repair {
		text = repaired(text)
	}
	text, quoted = w.plainNumber(j, text, quoted)
	castsFloats := w.converters[j] != nil && w.types[j] == column.Int
	// A whole column may have 5.0. In other formats such a number can make its row malformed.
	if castsFloats && w.rd.layout.Format == CSV && shapeOf(text) == shapeFloat {
		w.queue.add(row, borrow(text))
		return column.Value{}
	}
	v, fit := w.value(j, text, quoted)
	switch {
	case fit == fits && !v.Valid:
		w.nulls = append(w.nulls, row)
	case fit == fits:
	case fit == tooLarge || w.open(j):
		w.giveUp = true
	case w.converters[j] != nil:
		w.queue.add(row, w.castText(text, quoted))
	default:
		w.nullMismatch(j, row)
	}
	return v
}

// nullMismatch makes a field of the vector NULL, or gives up if more must happen to its row.
func (w *worker) nullMismatch(j, row int) {
	if w.o.OnMismatch != MismatchNull || w.keepsRejects() {
		w.giveUp = true
		return
	}
	text, _ := w.field(j, row)
	w.atRow(row)
	w.noteMismatch(j, text)
	w.nulls = append(w.nulls, row)
	// Later mismatches of this column cannot be among the first problems of all columns.
	if w.found < maxProblems && w.describes(j) || w.tally.mismatches[j] == 1 {
		w.found++
		w.misfits = append(w.misfits, misfit{row, j, w.mismatch(j, text, "NULL instead")})
	}
}

func (w *worker) mismatch(j int, text []byte, what string) string {
	name := cmp.Or(w.kinds[j].String(), w.types[j].String())
	if k := w.rounded.At(j); k.StoresDigits() {
		name = k.SeenAs.String()
	}
	if c := w.converters[j]; c != nil {
		name = cmp.Or(c.TypeName(), name)
		w.tally.findings.NameType(w.rd.schema.Fields[j].Name, name)
	}
	return fmt.Sprintf("%s is not %s: %s", excerpt(text), name, what)
}

func (w *worker) extra(fields int) string {
	if w.rd.layout.Format == JSON {
		return fmt.Sprintf("%s without a column dropped", count(int64(fields-len(w.types)), "key"))
	}
	return fmt.Sprintf("%d fields, but the table has %d: the rest are dropped", fields, len(w.types))
}
