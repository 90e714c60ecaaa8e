package conform

import (
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Verdict says what a Rule has done to the value of a row.
type Verdict struct {
	Row    int
	Reason Reason
	Value  column.Value // the value that was given, or the name of a DroppedMember

	// Only the Rule of a file sets these.
	Refusal    string // the SQLSTATE with which a strict table refuses the value, or ""
	IsMismatch bool   // the option on_mismatch decides on the row
}

// Reason says why a value has a Verdict.
type Reason uint8

// The reasons. A value that is Unreadable or BeyondType stays as it is.
const (
	Kept          Reason = iota // there is no Verdict
	Rounded                     // to the scale of the type, or to 32 bits
	MayBeRounded                // an older release has made this wide DECIMAL of FLOATs
	DroppedTime                 // of day, for a DATE
	DroppedDay                  // for a TIME
	DroppedOffset               // for a TIMESTAMP or a TIME
	DroppedNanos                // the digits beyond microseconds
	RoundedPart                 // a part of a nested value is rounded or cut
	DroppedMember               // the struct has no such member
	LostPart                    // a nested value, or a part of it, is NULL
	NoNumber                    // a text for a column of digits is NULL
	Unreadable                  // a text is no value of the type
	BeyondType                  // a cast refuses the value, but tables have always taken it
	reasons
)

const (
	lostPartAdvice = "a type with STRING or JSON parts keeps more"
	memberAdvice   = "a column of the type JSON keeps all members"
)

// count adds the verdicts on rows without a place in a file to a Tally, with the losses of the
// expression that has converted them.
func (r *Rule) count(to *loss.Tally, verdicts []Verdict) {
	to.Sum(r.losses.Take()...)
	for len(verdicts) > 0 { // a run of rows needs only one example
		n, least := 1, &verdicts[0]
		for ; n < len(verdicts) && verdicts[n].Reason == least.Reason; n++ {
			if verdicts[n].Value.Compare(least.Value) < 0 {
				least = &verdicts[n]
			}
		}
		if !r.isReported(least.Reason) {
			l := r.lossOf(least)
			l.Rows = int64(n)
			to.Sum(l)
		}
		verdicts = verdicts[n:]
	}
}

// place adds the verdicts on rows of a columnar file to found. Some rows come before the first.
func (r *Rule) place(found *readoptions.Findings, before int, verdicts []Verdict) {
	var change *readoptions.Change
	for i, v := range verdicts {
		switch {
		case r.isReported(v.Reason):
		case i > 0 && v.Reason == verdicts[i-1].Reason:
			change.Values++
		default:
			var isNew bool
			if change, isNew = found.Count(r.Name, r.effectOf(v.Reason), 1); isNew {
				change.Example = fmt.Sprintf("%.40q", v.Value.String())
				change.First = readoptions.Place{Line: int64(before+v.Row) + 1}
			}
		}
	}
}

// isReported reports whether others warn of the values with a Reason. The statistics of the chunks
// show invalid dates, also in a new table.
func (r *Rule) isReported(why Reason) bool {
	stays := why == Unreadable || why == BeyondType || why == MayBeRounded
	return stays && r.followsFile || why == Unreadable && r.base.Of.IsTime()
}

// lossOf returns the words of the warning for a row without a place in a file.
func (r *Rule) lossOf(v *Verdict) loss.Loss {
	l := loss.Loss{Column: r.Name, Example: (&plan.Const{Value: v.Value}).String()}
	theType := "the type " + typeName(r.base) + " "
	switch v.Reason {
	case Rounded:
		if v.Value.Type == column.String {
			n, _ := sqltype.Numeric.AsDigits().NumberOf(v.Value.Str)
			l.Example = (&plan.Const{Value: n}).String()
		}
		l.Effect, l.Advice = theType+"has rounded", r.roundingAdvice()
	case MayBeRounded:
		l.Effect, l.Advice = theType+"is stored as FLOAT in this table, and may have rounded", r.digitsAdvice()
	case DroppedTime:
		return loss.OfTimeOfDay(r.Name, l.Example)
	case DroppedDay:
		l.Effect, l.Advice = theType+"has dropped the day of", "CAST(… AS TIME) does so without a warning"
	case DroppedOffset:
		l.Effect, l.Advice = loss.OffsetIgnored, loss.OffsetAdvice
	case DroppedNanos:
		l.Effect, l.Advice = loss.NanosCut, loss.NanosAdvice
	case RoundedPart:
		l.Effect, l.Advice = loss.PartRounded, loss.PartRoundedAdvice
	case DroppedMember:
		l.Effect, l.Advice = "its type has no place for", "it is left out; "+memberAdvice
		l.Example, l.AtLeast = "the member "+times.Quote(v.Value.Str), true
	case LostPart:
		l.Effect, l.Advice = function.NestedCast.DescribeNested(r.Name)
	case NoNumber:
		l.Effect, l.Advice = theType+"cannot read", "they become NULL"
	case Unreadable:
		l.Effect, l.Advice = theType+"cannot read", "they stay as they are"
	case BeyondType:
		l.Effect, l.Advice = "its type is not meant for", "they stay as they are; a CAST to that type refuses them"
	}
	return l
}

func (r *Rule) roundingAdvice() string {
	switch {
	case r.isFloat32():
		return "CAST(… AS FLOAT) does so without a warning, and DOUBLE has more digits"
	case r.base.AnyScale:
		return fmt.Sprintf("a number has up to %d digits", decimal.MaxDigits)
	}
	return fmt.Sprintf("ROUND(…, %d) does so without a warning", r.base.Scale)
}

func (r *Rule) digitsAdvice() string {
	return "after ALTER TABLE … ALTER COLUMN … TYPE " + typeName(r.base) + ", new values keep all digits"
}

// effectOf returns the words of the warning for a row of a file: see readoptions.Change.
func (r *Rule) effectOf(why Reason) string {
	if r.effects[why] == "" {
		r.effects[why] = r.newEffect(why)
	}
	return r.effects[why]
}

func (r *Rule) newEffect(why Reason) string {
	switch why {
	case Rounded:
		return readoptions.Rounded
	case MayBeRounded:
		return "stored as FLOAT, and perhaps rounded; " + r.digitsAdvice()
	case DroppedTime:
		return readoptions.DroppedTime
	case DroppedOffset:
		if r.base.Of != column.Time {
			return readoptions.DroppedOffset
		}
	case DroppedNanos:
		return readoptions.DroppedNanos
	case RoundedPart:
		return readoptions.RoundedPart
	case DroppedMember:
		return "left out, since the type has no such member; " + memberAdvice
	case LostPart:
		return "read with NULL for what does not fit the type; " + lostPartAdvice
	case NoNumber:
		return readoptions.Placeholder
	case Unreadable:
		return unreadableAs(r.Type)
	case BeyondType:
		if r.base.Of == column.Decimal {
			return "kept with the digits of a DOUBLE, although a CAST to " + fullTypeName(r.Type) + " refuses it"
		}
		return "kept, although a CAST to " + fullTypeName(r.Type) + " refuses it"
	}
	return readoptions.Shortened
}

// unreadableAs returns the effect for a text that is kept.
func unreadableAs(t sqltype.Type) string {
	return "cannot be read as " + fullTypeName(t) + ", so the text stays as it is"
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

// fullTypeName is typeName with the domains. It is "" if the storage type says as much.
func fullTypeName(t sqltype.Type) string {
	switch {
	case t.HasDomains():
		return t.DeclaredText(func(name string) string { return name })
	case t.IsInstant():
		return "TIMESTAMPTZ"
	case t.IsPlain():
		return ""
	}
	return typeName(t)
}
