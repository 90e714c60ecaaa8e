package conform

import (
	"fmt"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Column is what a Rule is made from.
type Column struct {
	Name string
	Type sqltype.Type // with the domains of its declaration
	// Widens says that the column is nested, and takes JSON of any shape.
	Widens bool
	// IsStrict says that the table enforces its types.
	IsStrict bool
	// HasPolicy says that an option such as on_mismatch decides on invalid values.
	HasPolicy bool
	// Zone says how to read texts as times. It is zero if their way has done so.
	Zone Zone
	// Dates is the option of this name: the only order of day and month that is valid, or 0.
	Dates times.Order
}

// Zone says how a dialect with time zones reads the texts of times, as a cast does. The zero Zone
// leaves them as they are.
type Zone struct {
	Name  string
	Style function.TimeStyle
}

// Rule decides what one column stores for new values. It is for one goroutine.
type Rule struct {
	Column
	base     sqltype.Type    // Type without its domains
	effects  [reasons]string // see effectOf
	greatest string          // see unsignedLimit
	// isForFile says that the Rule refuses values itself, and that their instants must keep their
	// meaning when the Conformer reads them in the zone.
	isForFile bool
	// followsFile says that the Rule of a file has reported the values that stay as they are.
	followsFile bool

	from   sqltype.Type // the type for which assign and cast were made
	assign *eval.Evaluator
	cast   *function.ColumnCast
	texts  *function.TimeTexts // nil without a Zone
	reader times.Reader
	check  *strictCheck

	given    *vector.Vec
	verdicts []Verdict
	out      vector.Vec
	text     []byte     // the strings of out that are new
	losses   loss.Tally // those of assign
}

// NewRule returns the Rule of a column.
func NewRule(c Column) *Rule {
	r := &Rule{Column: c, base: c.Type.Base(), greatest: unsignedLimit(c.Type)}
	if c.Zone.Name != "" && c.Type.HasTimes() {
		r.texts, _ = function.NewTimeTexts(c.Zone.Name, c.Zone.Style) // SET has checked the zone
	}
	return r
}

// Admit returns what the column stores for the values of v, which have the type from. The Order of
// from is that of day and month in their texts. A row gets a Verdict if its value has lost something
// or is invalid, and these are in the order of the rows. The results are valid until the next call.
func (r *Rule) Admit(v *vector.Vec, from sqltype.Type) (_ *vector.Vec, _ []Verdict, err error) {
	r.given, r.verdicts, r.text = v, r.verdicts[:0], r.text[:0]
	if from != r.from {
		r.from, r.assign, r.cast = from, nil, nil
	}
	if r.needsAssign(v.Type) {
		if v, err = r.assigned(v); err != nil {
			return nil, nil, fmt.Errorf("column %s: %w", r.Name, err)
		}
	}
	if v, err = r.admit(v); err == nil && r.isForFile {
		err = r.judge(v)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("column %s: %w", r.Name, err)
	}
	return v, r.verdicts, nil
}

// needsAssign reports whether values of a storage type need an expression before they are of the
// column's type.
func (r *Rule) needsAssign(storage column.Type) bool {
	t, isAmount := &r.base, r.from.Of == column.Amount
	switch {
	case t.RoundsDigits() && !isAmount:
		takesNumbers := t.StoresDigits() && storage != column.Bool
		return storage != column.String && !takesNumbers
	case t.Of == column.Decimal, storage != t.Storage && !t.IsNested():
		return true
	case t.Of == column.Time, t.Of == column.Interval:
		return r.from.Of != column.NoKind && r.from.Of != t.Of
	case t.IsAnyJSON(), r.Widens:
		return storage != t.Storage
	}
	return t.Of.IsNumber() && isAmount
}

func (r *Rule) assigned(v *vector.Vec) (_ *vector.Vec, err error) {
	if r.assign == nil {
		var x plan.Expr = plan.NewColumn(0, r.Name, r.from)
		switch {
		case r.base.Of == column.Decimal:
			x = plan.ToDecimal(plan.CodeAsNumber(x), r.base)
		case r.base.IsNested():
			x, err = plan.ConvertNested(x, r.base)
		default:
			x, err = plan.Assign(x, r.base)
		}
		if err != nil {
			return nil, err
		}
		r.assign = eval.New(x)
	}
	b := vector.NewBatch(v.Len(), []*vector.Vec{v})
	b.Losses = &r.losses
	return r.assign.Eval(b)
}

// admit is Admit for values that need no expression.
func (r *Rule) admit(v *vector.Vec) (*vector.Vec, error) {
	switch t := &r.base; {
	case t.RoundsDigits():
		return r.digits(v), nil
	case t.Of == column.Decimal:
		r.noteDecimals(v)
	case r.isFloat32():
		return r.float32s(v), nil
	case t.Sub == sqltype.UUID:
		return r.eachText(v, appendUUID), nil
	case t.Of.IsTime():
		return r.eachText(v, r.appendTime), nil
	case t.Of == column.Time, t.Of == column.Interval:
		return r.eachText(v, r.appendTimeOfDay), nil
	case t.IsAnyJSON(), r.Widens:
		return r.eachText(v, checkJSON), nil
	case t.IsNested():
		return r.nested(v)
	case r.cutsPadding():
		return r.eachText(v, r.appendUnpadded), nil
	}
	return v, nil
}

// note gives a row a Verdict.
func (r *Rule) note(row int, why Reason) *Verdict {
	r.verdicts = append(r.verdicts, Verdict{Row: row, Reason: why, Value: r.given.Value(row)})
	return &r.verdicts[len(r.verdicts)-1]
}

// textRule appends what a column stores for a text, or nothing if that stays as it is.
type textRule func(dst []byte, s string) ([]byte, Reason)

// eachText applies a textRule to the strings of v.
func (r *Rule) eachText(v *vector.Vec, rule textRule) *vector.Vec {
	r.beginOut(v, column.String)
	for row, s := range v.Strings() {
		if v.IsNull(row) {
			continue
		}
		start, why := len(r.text), Kept
		if r.text, why = rule(r.text, s); len(r.text) > start {
			s = view(r.text[start:])
		}
		r.out.Str[row] = s
		if why != Kept {
			r.note(row, why)
		}
	}
	return &r.out
}

// beginOut gives r.out the length and the NULLs of v.
func (r *Rule) beginOut(v *vector.Vec, storage column.Type) {
	r.out.Reset(storage, v.Len())
	r.out.AddNulls(v.Null)
	r.out.Borrowed = true
}

func view(text []byte) string { return unsafe.String(unsafe.SliceData(text), len(text)) }

// AdmitValue is Admit for one value. It counts a loss in a Tally.
func (r *Rule) AdmitValue(v column.Value, from sqltype.Type, losses *loss.Tally) (column.Value, error) {
	one := vector.Make(v.Type, 1)
	one.Set(0, v)
	stored, verdicts, err := r.Admit(one, from)
	if err != nil {
		return v, err
	}
	r.count(losses, verdicts)
	v = stored.Value(0)
	v.Str = strings.Clone(v.Str)
	return v, nil
}
