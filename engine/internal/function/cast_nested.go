package function

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// NestedCast converts a text or a nested value to a nested type. Its other arguments are the type
// that it has, and the new one. A part that cannot be converted becomes NULL.
// Of the entries of a map whose keys become equal, the first stays.
var NestedCast = withKind("NESTED CAST", nestedCastWith(0))

func nestedCastWith(rules PartRules) Overload {
	return Overload{
		Args: []column.Type{column.String, column.String, column.String}, Result: column.String, Nested: true,
		Prepare: WithType(1, func(from sqltype.Type) Kernel {
			return WithType(2, func(to sqltype.Type) Kernel {
				return newCaster(rules).kernel(sqltype.NewTree(from), sqltype.NewTree(to))
			})()
		}),
	}
}

func newCaster(rules PartRules) *caster {
	notes := rules.has(NotedParts)
	rules &^= NotedParts
	return &caster{
		rules: rules, notes: notes, bare: bareReader{readsJSON: rules != 0},
		scalars: map[*sqltype.Tree]*childBuilder{}, ranges: map[*sqltype.Type][]decimal.Number{},
	}
}

func (c *caster) kernel(from, to *sqltype.Tree) Kernel {
	ofTexts := c.textKernel(from, to, func(dst []byte, s string) []byte { return c.whole(dst, s, from, to) })
	return func(args []*vector.Vec, out *vector.Vec) error {
		if args[0].IsNested() && from.IsNested() && args[0].IsLight() {
			if done, err := c.children(args[0], out, from, to); done || err != nil {
				return err
			}
		}
		return ofTexts(args, out)
	}
}

// textKernel returns a kernel that casts the texts of its first argument. convert appends the JSON
// for one of them.
func (c *caster) textKernel(from, to *sqltype.Tree, convert func(dst []byte, s string) []byte) Kernel {
	untyped := !from.IsNested() || from.IsAnyJSON() || from.IsList() && from.Inner.IsAnyJSON()
	if r := newTextReader(c, to); r != nil && untyped && !c.keepsQuotes(from.Inner, to.Inner) {
		return func(args []*vector.Vec, out *vector.Vec) error { return r.readAll(args[0].Strings(), out, convert) }
	}
	if to.IsAnyJSON() && !from.IsNested() {
		return validJSON
	}
	return func(args []*vector.Vec, out *vector.Vec) error {
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			c.lost, c.rounded = false, false
			dst = convert(dst, args[0].Text(i))
			c.report(out, i)
			if string(dst) == "null" && (c.lost || !to.IsAnyJSON()) {
				out.SetNull(i)
			}
			return dst, nil
		})
	}
}

// validJSON casts texts to JSON, without a copy.
func validJSON(args []*vector.Vec, out *vector.Vec) error {
	copy(out.Str, args[0].Strings())
	return eachRow(out, func(i int) error {
		if !jsontext.Valid(out.Str[i]) {
			return errNull
		}
		return nil
	})
}

// caster converts JSON texts from one type to another.
type caster struct {
	lost    bool   // a part has become NULL
	notes   bool   // see NotedParts
	rounded bool   // with notes, a part has been rounded or cut
	leftOut string // a member that its struct lacks, or ""

	stack []string // the values of the members of the structs that are being converted

	scalars map[*sqltype.Tree]*childBuilder // memory for ofStrings

	times   *TimeTexts // nil, or reads the texts of times in a zone
	respell respell    // nil, or the writer of the scalar parts

	rules   PartRules
	ranges  map[*sqltype.Type][]decimal.Number // the least and the greatest value, or nil
	scratch []byte                             // memory for usualText
	bare    bareReader
}

// report notes in out what a row has lost.
func (c *caster) report(out *vector.Vec, row int) {
	if c.lost {
		out.Lost = append(out.Lost, int32(row))
	} else if c.rounded {
		out.Rounded = append(out.Rounded, int32(row))
	}
}

// whole appends a nested value or a text, in the nested type to.
func (c *caster) whole(dst []byte, s string, from, to *sqltype.Tree) []byte {
	if from.IsNested() && jsontext.IsValue(s) {
		return c.value(dst, strings.TrimSpace(s), from, to)
	}
	return c.text(dst, s, to)
}

func (c *caster) lose(dst []byte) []byte {
	c.lost = true
	return append(dst, "null"...)
}

// text appends what a string spells, as a value of the nested type to.
func (c *caster) text(dst []byte, s string, to *sqltype.Tree) []byte {
	if to.IsAnyJSON() {
		if !jsontext.Valid(s) {
			return c.lose(dst)
		}
		return append(dst, s...)
	}
	s = strings.TrimSpace(s)
	if to.IsStruct() && strings.HasPrefix(s, "{") { // the usual case needs only one pass
		base, members := len(c.stack), jsontext.NewCursor(s)
		c.pushMembers(members.NextValid, sqltype.AnyTree, to)
		if members.Complete() {
			return c.popMembers(dst, base, sqltype.AnyTree, to)
		}
		c.stack = c.stack[:base]
	}
	if s = spelledAsJSON(s, to); s != "null" && !jsontext.BeginsNested(s) {
		return c.lose(dst)
	}
	return c.value(dst, s, sqltype.AnyTree, to)
}

// spelledAsJSON returns the JSON for a text in any spelling of a nested type.
func spelledAsJSON(s string, to *sqltype.Tree) string {
	if to.IsList() && strings.HasPrefix(s, "{") {
		return arrayJSON(s, to)
	} else if !jsontext.Valid(s) {
		return looseJSON(s)
	}
	return s
}

// value appends the JSON value s in the type to.
func (c *caster) value(dst []byte, s string, from, to *sqltype.Tree) []byte {
	switch {
	case s == "" || s == "null":
		return append(dst, "null"...)
	case c.respell != nil && !to.IsNested():
		return c.respell(dst, s, from, to)
	case s[0] == '"' && from == sqltype.AnyTree && isUsualString(s, &to.Type):
		return append(dst, s...)
	case from.Type == to.Type && c.respell == nil, to.IsUnknown():
		return append(dst, s...)
	case to.IsAnyJSON():
		return c.asJSON(dst, s, from)
	case c.keepsQuotes(from, to):
		return jsontext.AppendBytes(dst, s)
	case from == sqltype.AnyTree && to.Sub != sqltype.Float32 && isUsualNumber(s, &to.Type):
		return append(dst, s...)
	case !to.IsNested():
		return c.leaf(dst, jsontext.Text(s), &from.Type, &to.Type)
	case s[0] == '"' && c.rules.has(DuckDBParts):
		return c.text(dst, stringOf(c.bare.append(nil, jsontext.Text(s), to)), to)
	case s[0] == '"':
		return c.text(dst, jsontext.Text(s), to)
	case s[0] == '{' && to.IsStruct():
		base, members := len(c.stack), jsontext.NewCursor(s)
		c.pushMembers(members.Next, from, to)
		return c.popMembers(dst, base, from, to)
	case !(s[0] == '[' && to.IsList() || s[0] == '{' && to.IsMap()):
		return c.lose(dst)
	}
	dst = append(dst, s[0])
	start := len(dst)
	var keys map[string]bool // the keys so far, if the cast can make two of them equal
	if to.IsMap() && from.Key.Type != to.Key.Type {
		keys = map[string]bool{}
	}
	for key, part := range jsontext.Members(s) {
		before, of := len(dst), from.Inner
		if before > vector.MaxString {
			break
		} else if before > start {
			dst = append(dst, ',')
		}
		if key != "" {
			if i := from.Index(jsontext.Text(key)); i >= 0 {
				of = from.Parts[i]
			}
			key = string(c.value(nil, key, from.Key, to.Key))
			if key == "null" || keys[key] {
				dst, c.lost = dst[:before], c.lost || keys[key]
				continue
			}
			if keys != nil {
				keys[key] = true
			}
			dst = append(jsontext.AppendBytes(dst, jsontext.Text(key)), ':')
		}
		dst = c.value(dst, part, of, to.Inner)
	}
	return append(dst, s[0]+2) // ] or }
}

// isUsualString reports whether the JSON string s is written as leaf writes it for a type.
func isUsualString(s string, t *sqltype.Type) bool {
	isText := t.Storage == column.String && t.Of == column.NoKind && t.Sub == sqltype.NoSubtype
	isWhole := t.Shape == "" && t.Length == 0
	return isText && isWhole && jsontext.IsPlain(s[1:len(s)-1])
}

// isUsualNumber reports whether s is a number of at least 1, written as leaf writes it for a type.
func isUsualNumber(s string, t *sqltype.Type) bool {
	if len(s) > 15 || s[0]-'1' > 8 {
		return false
	}
	n, point := readDigits(s, 0, 0)
	if point == len(s) {
		return t.Storage == column.Int && t.Holds(n)
	}
	_, end := readDigits(s, point+1, 0)
	return t.Storage == column.Float && t.Of == column.NoKind && s[point] == '.' && end == len(s) && s[end-1] > '0'
}

// memberIndex returns which member of to takes that of from with a name. It may be out of range.
func memberIndex(name string, from, to *sqltype.Tree, byPosition bool) int {
	if byPosition {
		return from.Index(name)
	}
	return to.Find(name)
}

// pushMembers puts the members of an object on the stack, in the order of the struct to.
func (c *caster) pushMembers(next func() (key, value string), from, to *sqltype.Tree) {
	base, byPosition := len(c.stack), from.IsRowFor(to)
	c.stack = append(c.stack, make([]string, 2*len(to.Names))...) // a name and a value for each
	for key, part := next(); part != ""; key, part = next() {
		name := jsontext.Text(key)
		i := memberIndex(name, from, to, byPosition)
		if i < 0 || i >= len(to.Names) {
			c.leftOut = cmp.Or(c.leftOut, name)
		} else if at := base + 2*i; c.stack[at+1] == "" || name == to.Names[i] && name != c.stack[at] {
			c.stack[at], c.stack[at+1] = name, part
		}
	}
}

// popMembers appends the members that are on the stack from base on, as a struct.
func (c *caster) popMembers(dst []byte, base int, from, to *sqltype.Tree) []byte {
	dst = append(dst, '{')
	for i, name := range to.Names {
		if i > 0 {
			dst = append(dst, ',')
		}
		of := from.Inner
		if at := from.Index(c.stack[base+2*i]); at >= 0 {
			of = from.Parts[at]
		}
		dst = c.value(append(jsontext.AppendString(dst, name), ':'), c.stack[base+2*i+1], of, to.Parts[i])
	}
	c.stack = c.stack[:base]
	return append(dst, '}')
}

// usualLeaf is leaf without rules.
func (c *caster) usualLeaf(dst []byte, s string, from, to *sqltype.Type) []byte {
	if to.Storage == column.String && (to.Shown() == column.NoKind || to.Of.IsNumber()) {
		return c.string(dst, s, from, to)
	}
	if s = strings.TrimSpace(s); s == "" {
		return append(dst, "null"...)
	}
	if i := slices.Index([]string{"false", "true"}, s); i >= 0 && to.Storage != column.String && (from.Storage == column.Bool || from.IsNested()) {
		s = strconv.Itoa(i)
	}
	if _, plain := ParseFloat(s); to.Storage != column.String && (!plain || from.Of == column.Amount) {
		a, _ := sqltype.ParseAmount(s, from.Point)
		s = cmp.Or(a.Plain(), s)
	}
	ok, before := false, len(dst)
	switch {
	case to.Storage == column.Bool:
		var b bool
		b, ok = ParseBool(s)
		dst = strconv.AppendBool(dst, b)
	case to.IsWide():
		dst, ok = appendWide(dst, s, *to)
	case to.Storage == column.Int:
		var n int64
		n, ok = ParseInt(s)
		dst = strconv.AppendInt(dst, n, 10)
	case to.Storage == column.Float:
		var f float64
		if f, ok = ParseFloat(s); ok && to.Of == column.Decimal {
			f, _ = roundFloat(f, int64(to.Scale))
		} else if ok && to.Sub == sqltype.Float32 {
			f, ok = RoundFloat32(f)
		}
		dst = column.AppendFloat(dst, f)
	default:
		dst, ok = appendTimeAs(append(dst, '"'), s, from.Kind, to.Of)
		dst = append(dst, '"')
	}
	if !ok {
		return c.lose(dst[:before])
	}
	return dst
}

// appendWide appends the number s with the scale of a wide type.
func appendWide(dst []byte, s string, to sqltype.Type) (_ []byte, ok bool) {
	n, _, ok := ParseNumber(s)
	n, _ = to.Rounded(n)
	if to.AnyScale {
		return decimal.Pad(n.Append(dst), len(dst), decimal.DisplayScale(s)), ok
	}
	if to.Scale > 0 {
		return nested.AppendAsFloat(dst, n), ok
	}
	return n.Append(dst), ok
}

// string is leaf for a STRING that is no time.
func (c *caster) string(dst []byte, s string, from, to *sqltype.Type) []byte {
	if from.Sub == sqltype.Blob {
		s = sqltype.BlobOfText(s)
	}
	ok := true
	switch {
	case to.RoundsDigits():
		s, _, ok = to.Fit(s)
	case to.Sub == sqltype.UUID:
		s, ok = sqltype.UsualUUID(s)
	case to.Sub == sqltype.Blob && !from.IsNested(): // JSON has the text of a BLOB already
		s = sqltype.BlobText(s)
	}
	if !ok {
		return c.lose(dst)
	}
	return jsontext.AppendBytes(dst, s)
}

// appendTimeAs appends s, which has the kind from, as a date, timestamp, time of day or interval.
func appendTimeAs(dst []byte, s string, from sqltype.Kind, to column.TextKind) (_ []byte, ok bool) {
	if to == column.Interval {
		iv, ok := times.ParseInterval(s)
		return iv.Append(dst), ok
	}
	if micros, ok := times.ParseTimeOfDay(s); ok && to == column.Time {
		return times.AppendTimeOfDay(dst, micros), true
	}
	if name := times.Infinity(s); name != "" && to.IsTime() {
		return append(dst, name...), true
	}
	t, ok := from.Time(s)
	switch {
	case !ok:
		return dst, false
	case to == column.Date:
		return times.Date.Append(dst, t), true
	case to == column.Time:
		_, clock, ok := strings.Cut(string(times.Computed.Append(nil, t)), " ")
		return append(dst, clock...), ok
	case from.IsAnyJSON() && t.Nano%1000 != 0: // a table keeps them, as it does outside nested values
		return times.Full.Append(dst, t), true
	}
	return times.Computed.Append(dst, t), true
}

// looseJSON returns a list, struct or map as DuckDB prints it, such as [a, 'b c'], {a: 1} or {a=1},
// as JSON whose parts are strings. It returns "" if s is none of these.
func looseJSON(s string) string {
	if len(s) < 2 || s[0] != '[' && s[0] != '{' || s[len(s)-1] != s[0]+2 {
		return ""
	}
	b, start, depth, quote, inKey := []byte{s[0]}, 1, 0, byte(0), s[0] == '{'
	for i := 1; i < len(s); i++ {
		switch c := s[i]; {
		case quote != 0 && c == '\\':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case (c == '\'' || c == '"') && strings.IndexByte(" \t\r\n[{,:=", s[i-1]) >= 0:
			quote = c
		case depth == 0 && inKey && (c == ':' || c == '='):
			b, start, inKey = append(jsontext.AppendString(b, unquoteLoose(s[start:i])), ':'), i+1, false
		case depth == 0 && !inKey && (c == ',' || i == len(s)-1):
			if strings.EqualFold(strings.TrimSpace(s[start:i]), "null") {
				b = append(b, "null"...)
			} else {
				b = jsontext.AppendString(b, unquoteLoose(s[start:i]))
			}
			b, start, inKey = append(b, c), i+1, s[0] == '{'
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			if depth--; depth < 0 {
				return ""
			}
		}
	}
	if start != len(s) {
		return ""
	}
	return string(b)
}

var looseEscapes = strings.NewReplacer(`\\`, `\`, `\'`, `'`, `\"`, `"`)

func unquoteLoose(s string) string {
	if s = strings.TrimSpace(s); len(s) > 1 && (s[0] == '\'' || s[0] == '"') && s[len(s)-1] == s[0] {
		return looseEscapes.Replace(s[1 : len(s)-1])
	}
	return s
}

// ParseBool reads a BOOL as CAST does.
func ParseBool(s string) (b, ok bool) {
	lower, _ := toLower.append(make([]byte, 0, 16), s[:min(len(s), len("false")+1)])
	switch string(lower) {
	case "true", "t", "yes", "y":
		return true, true
	case "false", "f", "no", "n":
		return false, true
	}
	f, ok := ParseFloat(s)
	return f != 0, ok
}
