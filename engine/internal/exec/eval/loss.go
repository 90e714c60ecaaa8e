package eval

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// reporter reports the values that one node has lost. It is the site of their count.
type reporter struct {
	e       plan.Expr  // a Cast or a Call
	native  *plan.Call // nil, or the call that is computed in place of e
	last    loss.Loss  // the last example, whose advice is made only once
	example column.Value
}

// reporterOf returns the reporter for e, or nil if it needs none.
func reporterOf(e plan.Expr) *reporter {
	if !plan.MayLose(e) {
		return nil
	}
	if c, ok := e.(*plan.Call); ok {
		if text := plan.OnText(c); text != nil {
			return &reporter{e: text, native: c}
		}
	}
	return &reporter{e: e}
}

// asTexts returns the arguments of a native function with strings for its times, in some rows.
func (r *reporter) asTexts(args []*vector.Vec, rows []int32) []*vector.Vec {
	form := times.Computed
	if s := r.native.Scale; s != nil && !s.Forms[0].Verbatim() {
		form = s.Forms[0]
	}
	args = slices.Clone(args)
	for i, x := range r.e.(*plan.Call).Args {
		if numbers := args[i]; numbers.Type != x.Type() {
			args[i] = vector.Make(column.String, numbers.Len())
			args[i].Const = numbers.Const
			for _, row := range rows {
				args[i].Str[row] = string(form.Append(nil, times.Micro.Time(numbers.Int[row])))
			}
		}
	}
	return args
}

// lostRows counts rows, and keeps the smallest of their values.
type lostRows struct {
	rows    int64
	example column.Value
}

func (l *lostRows) add(v column.Value) {
	if l.rows++; l.rows == 1 || v.Compare(l.example) < 0 {
		l.example = v
	}
}

// report reports the rows that the node has lost in out. r may be nil.
func (r *reporter) report(b *vector.Batch, out *vector.Vec, args ...*vector.Vec) {
	if r == nil || b.Losses == nil {
		return
	}
	if r.native != nil {
		args = r.asTexts(args, out.Lost)
	}
	check := function.NoCheck
	if c, ok := r.e.(*plan.Call); ok {
		check = c.Check
		if c.Func == function.OfUnits { // the argument would mean nothing to users
			args = []*vector.Vec{out}
		} else if c.Func == function.SameNumber || c.Func == function.SameFloat {
			r.reportNarrowed(b, out, args)
			return
		} else if c.Func.Class == function.ClassWide && c.Func != function.WideOfText {
			r.reportWide(b, c, out, args)
			return
		}
	}
	var lost lostRows
	at := r.culprit(args, int(out.Lost[0]))
	for _, row := range out.Lost {
		v := args[at].Value(int(row))
		switch {
		case check != function.NoCheck:
			if check.Reports(v.Str) {
				lost.add(v)
			}
		case !slices.ContainsFunc(args, func(a *vector.Vec) bool {
			return a.Type == column.String && (a == args[at] || !a.Const) && function.IsBlank(a.Value(int(row)).Str)
		}):
			if other := r.culprit(args, int(row)); other == at {
				lost.add(v)
			} else {
				r.add(b, other, lostRows{1, args[other].Value(int(row))})
			}
		}
	}
	r.add(b, at, lost)
}

// reportWide is report for a function of wide numbers. The example is the number that was rounded
// to a FLOAT, or else the rounded result.
func (r *reporter) reportWide(b *vector.Batch, c *plan.Call, out *vector.Vec, args []*vector.Vec) {
	var lost lostRows
	for _, row := range out.Lost {
		v := args[0].Value(int(row))
		if c.Func == function.WideAdd || c.Func == function.WideSub || c.Func == function.WideMul {
			v = out.Value(int(row))
		}
		n := function.NumberOf(v)
		if v.Type == column.String {
			n = decimal.OfKey(v.Str)
		}
		if c.Func == function.WideFloat || c.Func == function.WideKey {
			n = n.Shift(int(args[1].Int[0]))
		}
		lost.add(nested.DecimalValue(n))
	}
	l := loss.Loss{Column: columnName(c), Example: lost.example.String(), Rows: lost.rows}
	l.Effect, l.Advice = c.Func.DescribeWide()
	b.Lose(r, l)
}

// reportNarrowed is report for function.SameNumber and SameFloat.
func (r *reporter) reportNarrowed(b *vector.Batch, out *vector.Vec, args []*vector.Vec) {
	var lost lostRows
	for _, row := range out.Lost {
		lost.add(args[0].Value(int(row)))
	}
	l := loss.Loss{Column: args[2].Text(0), Effect: "the type INT has rounded", Advice: args[3].Text(0), Rows: lost.rows}
	if out.Type == column.Bool {
		l.Effect = "the type BOOL stores true for"
	} else if args[0].Type == column.String {
		l.Effect = "the type FLOAT stores 0 for"
	}
	l.Example = strings.Clone(strings.TrimSuffix(lost.example.String(), ".0"))
	b.Lose(r, l)
}

// reportRounded reports the rows that a cast of given has noted in out.Rounded. r may be nil.
func (r *reporter) reportRounded(b *vector.Batch, out, given *vector.Vec) {
	if r == nil || b.Losses == nil {
		return
	}
	var lost lostRows
	for _, row := range out.Rounded {
		lost.add(given.Value(int(row)))
	}
	b.Lose(r, loss.Loss{
		Column: columnName(plan.Children(r.e)[0]), Effect: loss.PartRounded, Advice: loss.PartRoundedAdvice,
		Example: function.Quote(lost.example.Str), Rows: lost.rows,
	})
}

// culprit returns the argument that is most likely the cause of a loss in a row.
func (r *reporter) culprit(args []*vector.Vec, row int) int {
	c, ok := r.e.(*plan.Call)
	if !ok || len(args) == 1 || c.Check != function.NoCheck || c.Func.ReadsNested() && c.Func != function.JoinedLists {
		return 0
	}
	if c.Func == function.InZone {
		return 1
	}
	best, most := 0, -1
	for i, a := range args {
		score := 0
		if _, constant := c.Args[i].(*plan.Const); !constant {
			score = 2
		}
		if a.Type == column.String && !function.IsUnit(a.Value(row).Str) {
			if score++; c.Func.TakesTimes() && !function.IsTime(a.Value(row).Str) && score > 1 {
				score++
			}
		}
		if score > most {
			best, most = i, score
		}
	}
	return best
}

// add counts lost values of an argument.
func (r *reporter) add(b *vector.Batch, arg int, lost lostRows) {
	if lost.rows == 0 {
		return
	}
	name := columnName(plan.Children(r.e)[arg])
	if lost.example != r.example || name != r.last.Column {
		r.example = lost.example
		r.example.Str = strings.Clone(lost.example.Str)
		r.last = r.describe(name)
	}
	r.last.Rows = lost.rows
	b.Lose(r, r.last)
}

const aConstant = "a constant"

// columnName returns how a warning names the values of e.
func columnName(e plan.Expr) string {
	if _, constant := e.(*plan.Const); constant {
		return aConstant
	}
	const most = 80
	name := plan.Rewrite(e, func(x plan.Expr) plan.Expr { // as the query has it
		if args := plan.CallOf(function.Try, x); args != nil {
			return args[0]
		}
		return x
	}).String()
	if len(name) > most {
		return strings.ToValidUTF8(name[:most], "") + "…"
	}
	return name
}

// describe returns the loss of r.example, without a count.
func (r *reporter) describe(name string) loss.Loss {
	l, x, s := loss.Loss{Column: name, Example: r.example.String()}, "x", r.example.Str
	if function.IsIdentifier(name) {
		x = name
	}
	if r.example.Type == column.String {
		l.Example = function.Quote(s)
		if name == aConstant {
			x = l.Example
		}
	}
	switch e := r.e.(type) {
	case *plan.Cast:
		if _, read := function.ParseFloat(strings.TrimSpace(s)); read && function.IsUnclearAmount(s) {
			l.Effect, l.Advice = function.AmountOf.DescribeAmount(x, s)
			break
		}
		l.Effect, l.Advice = "CAST to "+e.To.String()+" gave NULL for", function.CastAdvice(x, s, e.To)
	case *plan.Call:
		if e.Func == function.AmountOf || e.Func == function.OneUnit {
			l.Effect, l.Advice = e.Func.DescribeAmount(x, s)
			break
		}
		if e.Func == function.WideOfText {
			l.Effect, l.Advice = e.Func.DescribeWide()
			if _, _, ok := function.ParseNumber(s); !ok {
				l.Effect, l.Advice = "CAST to FLOAT gave NULL for", function.CastAdvice(x, s, column.Float)
			}
			break
		}
		if e.Func == function.ReadTimes {
			l.Effect, l.Advice = loss.OfTimeInput(s)
			break
		}
		if e.Func.ReadsNested() {
			l.Effect, l.Advice = e.Func.DescribeNested(x)
			break
		}
		if e.Check == function.NoCheck {
			l.Effect, l.Advice = e.Func.Effect(), e.Func.Advice(x, r.example)
			break
		}
		var of column.TextKind
		if kind, ok := e.Args[len(e.Args)-1].(*plan.Const); ok {
			of = sqltype.OfArg(kind.Value).Of
		}
		l.Effect, l.Advice = e.Check.Describe(x, s, of)
	}
	return l
}

// checked returns the values of its argument, and reports those that a check names.
type checked struct {
	reporter
	x     node
	check function.Check
	scale *times.Scale // nil unless the values are numbers of times
}

func (n *checked) eval(b *vector.Batch) (*vector.Vec, error) {
	v, err := n.x.eval(b)
	if err != nil || b.Losses == nil || v.Len() == 0 {
		return v, err
	}
	var lost lostRows
	if v.Type == column.String {
		for i, s := range v.Strings() {
			if !v.IsNull(i) && (n.check != function.CheckOrder || !function.IsTime(s)) && n.check.Reports(s) {
				lost.add(column.StringValue(s))
			}
		}
	} else if n.scale != nil && v.Type == column.Int {
		lost = n.unparsable(v)
	}
	n.add(b, 0, lost)
	return v, nil
}

// unparsable counts the numbers that stand for strings that are not times.
func (n *checked) unparsable(v *vector.Vec) (lost lostRows) {
	s := n.scale
	if lo, hi := kernel.MinMax(v.Int); lo >= s.Lo && hi <= s.Hi {
		return lost
	}
	for i, x := range v.Int {
		text := ""
		switch {
		case x >= s.Lo && x <= s.Hi || v.IsNull(i):
			continue
		case x < s.Lo && x >= s.First():
			text = s.Below[x-s.First()]
		case x > s.Hi && x <= s.Last():
			text = s.Above[x-s.Hi-1]
		}
		if n.check.Reports(text) {
			lost.add(column.StringValue(text))
		}
	}
	return lost
}

// conjunction counts the losses of a filter with AND. Its conditions run in any order, so one may
// lose a value in a row that another one excludes. They therefore count nothing at first. Only if
// one has lost a value, they run again, and those with losses come last.
type conjunction struct {
	program *Program
	args    []plan.Expr
	conds   []condition // made by the first loss
	probe   loss.Tally
	rows    []int32
}

// conjunctionOf returns the conjunction for a filter, or nil if the filter can count its losses
// itself. It must if a second run could be noticed.
func (p *Program) conjunctionOf(e plan.Expr) *conjunction {
	args := plan.Conjuncts(e)
	if len(args) < 2 || !p.traits(e).lossy || plan.CallsUser(e) || plan.VariesPerRow(e) {
		return nil
	}
	return &conjunction{program: p, args: args}
}

// keep returns the rows of b that meet all, which is the whole filter.
func (c *conjunction) keep(all condition, b *vector.Batch) ([]int32, error) {
	tally := b.Losses
	b.Losses = &c.probe
	defer func() { b.Losses = tally }()
	kept, err := all.keep(b, nil)
	tally.CountTimeTexts(c.probe.TakeTimeTexts())
	if c.probe.Take() == nil || err != nil {
		return kept, err
	}
	for _, a := range c.args[len(c.conds):] {
		c.conds = append(c.conds, c.program.condition(a, false))
	}
	c.rows = allRows(c.rows, b.Len())
	var lossy []condition
	for _, cond := range c.conds {
		rows, err := cond.keep(b, c.rows)
		if c.probe.Take() != nil {
			lossy = append(lossy, cond)
		} else if err == nil { // an error is about a row that the filter did not give to cond
			c.rows = append(c.rows[:0], rows...)
			if len(rows) == 0 {
				return kept, nil
			}
		}
	}
	b.Losses = tally
	for _, cond := range lossy {
		_, _ = cond.keep(b, c.rows) // likewise
	}
	return kept, nil
}
