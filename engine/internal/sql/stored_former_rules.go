package sql

import (
	"errors"
	"reflect"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

// This file keeps SQL working that was written for the rules of release 0.9. What does not bind
// by the current rules is bound with the former types, or with the former precedence. Stored SQL
// without a version may have been written for either precedence, so it is bound with both.

// formerTypes is a set of rules for types that no longer apply.
type formerTypes uint8

const (
	wholeFloors   formerTypes = 1 << iota // FLOOR and CEIL of an integer are integers.
	storedNumbers                         // A wide DECIMAL is what its column stores; see asDeclared.
)

// fallback is the state of these attempts. All binders of a statement share it.
type fallback struct {
	active   formerTypes // These rules apply to the present attempt.
	relevant formerTypes // These rules would have made a difference to it.
	final    error       // No former types avoid this error.

	// chosen says whether a view or macro has its former reading. Without it, the time would double
	// with each level of them.
	chosen      map[attempt]bool
	ambiguities []string // See Bound.
}

// attempt is a text with all that decides whether it binds.
type attempt struct {
	text    string
	params  int // This number tells the overloads of a macro apart.
	types   formerTypes
	untyped bool
}

// applies reports whether a former rule applies, at a place where it makes a difference.
func (f *fallback) applies(rule formerTypes) bool {
	f.relevant |= rule
	return f.active&rule != 0
}

// withFormerTypes repeats a call of bind that has failed with err, under as few former rules as
// possible. It returns err if none helps.
func withFormerTypes[T any](f *fallback, err error, bind func() (T, error)) (none T, _ error) {
	if f.active != 0 || !isTypeError(err) {
		return none, err
	}
	defer func() { f.active = 0 }()
	for f.active = 1; f.active <= f.relevant; f.active++ {
		if f.active&^f.relevant != 0 {
			continue
		} else if result, err := bind(); err == nil {
			return result, nil
		}
		f.final = err
	}
	return none, err
}

// isTypeError reports whether other operands might avoid err. That excludes limits, and failures
// of files and nodes.
func isTypeError(err error) bool {
	if code := sqlstate.Of(err); code != "" {
		return strings.HasPrefix(code, "42") || strings.HasPrefix(code, "22")
	}
	if errors.As(err, new(argumentError)) {
		return true
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	_, isOfBinder := err.(*syntax.Error)
	return isOfBinder
}

// argumentError is the error of a function that does not take its arguments.
type argumentError struct{ error }

func (e argumentError) Unwrap() error { return e.error }

// outcome is a text that is bound in one of its readings.
type outcome struct {
	binder *binder
	rel    *rel      // the result of a query
	expr   plan.Expr // the result of an expression

	// These fields have the state of the statement after stored SQL.
	budget   int
	warnings []string
}

func (o outcome) equals(other outcome) bool {
	if o.rel == nil {
		return reflect.DeepEqual(o.expr, other.expr)
	}
	return reflect.DeepEqual(o.rel.node, other.rel.node)
}

// fitting returns how many columns have the types that they had when the view was made.
func (o outcome) fitting(stored []column.Field) (n int) {
	if o.rel == nil {
		return 0
	}
	for _, f := range o.rel.node.Fields() {
		if slices.Contains(stored, f) {
			n++
		}
	}
	return n
}

// bindReading binds a text with a new binder. The reading is nil for the current precedence.
type bindReading func(syntax.Reading) (outcome, error)

// readStatement is read for a whole statement. Its last resort is the former types in all
// expressions, since one of them may fail for a column that another has made.
func (f *fallback) readStatement(q *syntax.Query, bind bindReading) (outcome, error) {
	o, err := f.read(q, bind)
	if err != nil {
		return withFormerTypes(f, err, func() (outcome, error) { return f.read(q, bind) })
	}
	return o, nil
}

// readNested is read for stored SQL that b uses.
func (b *binder) readNested(q storedText, bind bindReading) (outcome, error) {
	f, key := b.fallback, attempt{text: q.Source, types: b.fallback.active, untyped: b.untyped}
	if q.macro != nil {
		key.params = len(q.macro.params)
	}
	isFormer, known := f.chosen[key]
	if isFormer {
		return bind(q.FormerReading())
	} else if known {
		return bind(nil)
	}
	o, err := f.read(q.Query, bind)
	if f.chosen == nil {
		f.chosen = map[attempt]bool{}
	}
	f.chosen[key] = err == nil && o.binder.reading != nil
	return o, err
}

// read binds q with the precedence for which it was written.
func (f *fallback) read(q *syntax.Query, bind bindReading) (outcome, error) {
	current, err := bind(nil)
	if err == nil && q.Version() != sqltext.NoVersion || err != nil && !isTypeError(err) {
		return current, err
	}
	reading := q.FormerReading()
	if reading == nil {
		return current, err
	}
	former, formerErr := bind(reading)
	switch {
	case formerErr != nil:
		return current, err
	case err != nil:
		return former, nil
	case current.equals(former):
		return current, nil
	}
	switch lead := former.fitting(q.Stored.Columns) - current.fitting(q.Stored.Columns); {
	case lead > 0:
		return former, nil
	case lead < 0:
		return current, nil
	case reading.IsLikelier():
		f.warn(q.Stored.Name, "former")
		return former, nil
	}
	f.warn(q.Stored.Name, "current")
	return current, nil
}

func (f *fallback) warn(object, precedence string) {
	w := names.Show(object) + " was stored by an earlier release, and the precedence of its operators has changed: it is read " +
		"with the " + precedence + " one. Create it again, with parentheses"
	if !slices.Contains(f.ambiguities, w) {
		f.ambiguities = append(f.ambiguities, w)
	}
}

const formerPrecedenceWarning = "the statement fails with the precedence of its dialect, so all its operators " +
	"have that of earlier releases. Add parentheses"
