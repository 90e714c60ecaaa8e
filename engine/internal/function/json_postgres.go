package function

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/times"
)

// The operators of jsonb, under the names that PostgreSQL has for their functions. See its manual,
// "jsonb Containment and Existence".
var jsonbOperators = []*Func{
	jsonbOperator("JSONB_CONTAINS", Overload{Args: twoStrings, Result: column.Bool, Prepare: jsonbContains}),
	jsonbOperator("JSONB_EXISTS", Overload{Args: twoStrings, Result: column.Bool, Eval: jsonbExists}),
	jsonbOperator("JSONB_EXISTS_ANY", Overload{Args: twoStrings, Result: column.Bool, Prepare: jsonbExistsOf(false)}),
	jsonbOperator("JSONB_EXISTS_ALL", Overload{Args: twoStrings, Result: column.Bool, Prepare: jsonbExistsOf(true)}),
	jsonbOperator("JSONB_CONCAT", text2(jsonbConcat)),
}

func jsonbOperator(name string, os ...Overload) *Func {
	return &Func{Name: name, SentAs: "POSTGRES " + name, Class: ClassStrict, Usage: name + "(a, b)", Overloads: os}
}

// checkedJSON returns s without blanks around it, or an error if it is not JSON.
func checkedJSON(s string) (string, error) {
	if !jsontext.Valid(s) {
		return "", sqlstate.Errorf(sqlstate.InvalidTextRepresentation, "%s is not JSON", times.Quote(s))
	}
	return strings.TrimSpace(s), nil
}

func jsonbContains() Kernel {
	var wanted *jsonPattern
	var text string // the source of wanted
	return func(args []*vector.Vec, out *vector.Vec) error {
		docs, parts := args[0].Strings(), args[1].Strings()
		return eachRow(out, func(i int) error {
			doc, err := checkedJSON(docs[i])
			if err != nil {
				return err
			}
			if wanted == nil || parts[i] != text {
				own := strings.Clone(parts[i]) // the pattern has substrings of it
				part, err := checkedJSON(own)
				if err != nil {
					return err
				}
				wanted, text = &jsonPattern{text: part}, own
			}
			c := containment{stop: out.Stop}
			out.Bool[i] = c.contains(doc, wanted)
			return c.err
		})
	}
}

// jsonPattern is the right side of @>. Its parts are read when they are first needed.
type jsonPattern struct {
	text   string
	index  map[string]int // an object's parts by name, or an array's scalars by scalarKey
	nested []*jsonPattern // all parts of an object, or an array's parts that are no scalars
}

func (p *jsonPattern) read() {
	if p.index != nil {
		return
	}
	p.index = map[string]int{}
	for key, value := range jsontext.Members(p.text) {
		switch {
		case p.text[0] == '{':
			at := positionOf(p.index, jsontext.Text(key))
			if at == len(p.nested) {
				p.nested = append(p.nested, nil)
			}
			p.nested[at] = &jsonPattern{text: value}
		case jsontext.BeginsNested(value):
			p.nested = append(p.nested, &jsonPattern{text: value})
		default:
			positionOf(p.index, scalarKey(value))
		}
	}
}

// positionOf returns the number of a key in index. A new key gets the next one.
func positionOf(index map[string]int, key string) int {
	at, known := index[key]
	if !known {
		at = len(index)
		index[key] = at
	}
	return at
}

// contains is doc @> p. Only here, at the top, does an array contain a scalar.
func (c *containment) contains(doc string, p *jsonPattern) bool {
	if doc[0] == '[' && !jsontext.BeginsNested(p.text) {
		p = &jsonPattern{text: "[" + p.text + "]"}
	}
	return c.matches(doc, p)
}

// matches reports whether s is the scalar p, or is of its kind and has all that p has.
func (c *containment) matches(s string, p *jsonPattern) bool {
	if !jsontext.BeginsNested(p.text) {
		return s == p.text || !jsontext.BeginsNested(s) && scalarKey(s) == scalarKey(p.text)
	}
	if c.stop != nil && c.err == nil {
		c.err = c.stop()
	}
	if s[0] != p.text[0] || c.err != nil {
		return false
	}
	p.read()
	if s[0] == '{' {
		return c.matchesObject(s, p)
	}
	return c.matchesArray(s, p)
}

func (c *containment) matchesObject(s string, p *jsonPattern) bool {
	values := make([]string, len(p.nested))
	for key, value := range jsontext.Members(s) {
		if at, wanted := p.index[jsontext.Text(key)]; wanted {
			values[at] = value // the last of equal names counts
		}
	}
	for at, value := range values {
		if value == "" || !c.matches(value, p.nested[at]) {
			return false
		}
	}
	return true
}

func (c *containment) matchesArray(s string, p *jsonPattern) bool {
	found, missing := make([]bool, len(p.index)), slices.Clone(p.nested)
	for _, value := range jsontext.Members(s) {
		if jsontext.BeginsNested(value) {
			missing = slices.DeleteFunc(missing, func(part *jsonPattern) bool { return c.matches(value, part) })
		} else if at, wanted := p.index[scalarKey(value)]; wanted {
			found[at] = true
		}
		if c.err != nil {
			return false
		}
	}
	return len(missing) == 0 && !slices.Contains(found, false)
}

// scalarKey returns the same text for all spellings of a JSON scalar. Numbers keep all digits.
func scalarKey(s string) string {
	switch s[0] {
	case '"':
		return `"` + jsontext.Text(s)
	case 't', 'f', 'n':
		return s
	}
	unsigned := strings.TrimPrefix(s, "-")
	mantissa, exponent, _ := strings.Cut(strings.ToLower(unsigned), "e")
	whole, fraction, _ := strings.Cut(mantissa, ".")
	digits := strings.TrimLeft(whole+fraction, "0")
	if digits == "" {
		return "0"
	}
	power, err := strconv.ParseInt(exponent, 10, 32)
	if err != nil && exponent != "" {
		return s
	}
	significant := strings.TrimRight(digits, "0")
	power += int64(len(digits) - len(significant) - len(fraction))
	return s[:len(s)-len(unsigned)] + significant + "e" + strconv.FormatInt(power, 10)
}

// eachName yields what ? finds in a value: the names of an object, the strings of an array, or a
// string itself.
func eachName(doc string, yield func(name string)) error {
	doc, err := checkedJSON(doc)
	if err != nil {
		return err
	}
	if doc[0] == '"' {
		yield(jsontext.Text(doc))
		return nil
	}
	for key, value := range jsontext.Members(doc) {
		if doc[0] == '{' {
			yield(jsontext.Text(key))
		} else if value[0] == '"' {
			yield(jsontext.Text(value))
		}
	}
	return nil
}

func jsonbExists(args []*vector.Vec, out *vector.Vec) error {
	docs, names := args[0].Strings(), args[1].Strings()
	return eachRow(out, func(i int) error {
		out.Bool[i] = false
		return eachName(docs[i], func(name string) { out.Bool[i] = out.Bool[i] || name == names[i] })
	})
}

// jsonbExistsOf makes the kernel of ?& if all is set, and else that of ?|. The second argument is a
// list of strings, whose NULLs do not count.
func jsonbExistsOf(all bool) func() Kernel {
	return func() Kernel {
		var wanted map[string]int
		var text string // the source of wanted
		return func(args []*vector.Vec, out *vector.Vec) error {
			docs, lists := args[0].Strings(), args[1].Strings()
			return eachRow(out, func(i int) error {
				if wanted == nil || lists[i] != text {
					wanted, text = map[string]int{}, strings.Clone(lists[i])
					for _, name := range jsontext.Members(text) {
						if name != "null" {
							positionOf(wanted, jsontext.Text(name))
						}
					}
				}
				found := make([]bool, len(wanted))
				err := eachName(docs[i], func(name string) {
					if at, ok := wanted[name]; ok {
						found[at] = true
					}
				})
				if all {
					out.Bool[i] = !slices.Contains(found, false)
				} else {
					out.Bool[i] = slices.Contains(found, true)
				}
				return err
			})
		}
	}
}

// jsonbConcat appends a || b. Of two objects it makes one, in which the members of b replace those
// of a. Otherwise it joins arrays, and takes any other value as an array of one element.
func jsonbConcat(dst []byte, a, b string) (_ []byte, err error) {
	if a, err = checkedJSON(a); err != nil {
		return nil, err
	}
	if b, err = checkedJSON(b); err != nil {
		return nil, err
	}
	objects := a[0] == '{' && b[0] == '{'
	var parts []string
	positions := map[string]int{}
	for _, doc := range [...]string{a, b} {
		if !objects && doc[0] != '[' {
			parts = append(parts, doc)
			continue
		}
		for key, value := range jsontext.Members(doc) {
			if !objects {
				parts = append(parts, value)
			} else if at := positionOf(positions, jsontext.Text(key)); at < len(parts) {
				parts[at] = key + ": " + value
			} else {
				parts = append(parts, key+": "+value)
			}
		}
	}
	brackets := "[]"
	if objects {
		brackets = "{}"
	}
	dst = append(dst, brackets[0])
	dst = append(dst, strings.Join(parts, ", ")...)
	return append(dst, brackets[1]), nil
}
