package function

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

const classOperator = "operator"

// operators has the operators in the order of SHOW FUNCTIONS. The unary minus has the name NEG.
var operators = []*Func{
	{Name: "+", Class: classOperator, kindOf: kindWhenMoved, Time: TimeTraits{Zone: KeepsZone, KeepsInfinity: true},
		Slopes: always(1, 1), Usage: "a + b", Doc: "sum, or a date and a number of days; an error beyond INT or FLOAT",
		WidthOfFirst: 2, Overloads: overloads(intOp(kernel.AddInts, addInt),
			floatOp(kernel.AddFloats).safeIf(finiteSum), datePlusDays, daysPlusDate)},
	{Name: "-", Class: classOperator, kindOf: kindWhenMoved, Time: TimeTraits{Zone: KeepsZone, KeepsInfinity: true},
		Slopes: always(1, -1), Usage: "a - b",
		Doc:          "difference, the days between two dates, the interval between two times, or a date n days earlier; an error beyond INT or FLOAT",
		WidthOfFirst: 2, Overloads: overloads(intOp(kernel.SubInts, subInt),
			floatOp(kernel.SubFloats).safeIf(finiteSum), try2(dateMinus), dateMinusDays)},
	{Name: "*", Class: classOperator, Usage: "a * b", Doc: "product; an error beyond INT or FLOAT",
		WidthOfFirst: 2, Overloads: overloads(intOp(kernel.MulInts, mulInt),
			floatOp(kernel.MulFloats).safeIf(finiteProduct))},
	{Name: "/", Class: classOperator, strictError: divisionByZero, Usage: "a / b", Doc: "quotient as FLOAT, also of INTs; NULL if b is 0",
		WidthOfFirst: 2,
		Overloads:    overloads(Overload{Args: twoFloats, Result: column.Float, Eval: divide}.safeIf(finiteQuotient))},
	{Name: "DIV", Class: classOperator, strictError: divisionByZero, Usage: "a DIV b", Doc: "whole part of the quotient as INT; NULL if b is 0",
		WidthOfFirst: 2,
		Overloads:    overloads(withFastPath(try2(divInt), divInts).safeIf(divisorIsNotMinusOne), try2(divFloatToInt))},
	{Name: "%", Aliases: []string{"MOD"}, Class: classOperator, strictError: divisionByZero,
		Usage: "a % b, a MOD b or MOD(a, b)", Doc: "remainder, with the sign of a; NULL if b is 0",
		WidthOfFirst: 2, Overloads: allSafe(withFastPath(try2(modInt), modInts), try2(modFloat))},
	{Name: "NEG", Class: classOperator, Usage: "-a", Doc: "the number with its sign changed",
		WidthOfFirst: 1, Overloads: overloads(withFastPath(try1(negInt), negInts), loop1(negFloats))},

	{Name: "=", Class: classOperator, Flipped: "=", Negated: "<>", Equality: true, Usage: "a = b",
		Doc: "whether a equals b; strings are compared by bytes", Overloads: equals.overloads()},
	{Name: "<>", Aliases: []string{"!="}, Class: classOperator, Flipped: "<>", Negated: "=",
		Usage: "a <> b", Doc: "whether a and b differ", Overloads: differs.overloads()},
	{Name: "<", Class: classOperator, Flipped: ">", Negated: ">=", Orders: true, Usage: "a < b", Doc: "whether a is less than b", Overloads: less.overloads()},
	{Name: "<=", Class: classOperator, Flipped: ">=", Negated: ">", Orders: true, Usage: "a <= b",
		Doc: "whether a is at most b", Overloads: lessEq.overloads()},
	{Name: ">", Class: classOperator, Flipped: "<", Negated: "<=", Orders: true, Usage: "a > b",
		Doc: "whether a is greater than b", Overloads: greater.overloads()},
	{Name: ">=", Class: classOperator, Flipped: "<=", Negated: "<", Orders: true, Usage: "a >= b",
		Doc: "whether a is at least b", Overloads: greaterEq.overloads()},
	{Name: "<=>", Class: classOperator, Flipped: "<=>", Equality: true, Usage: "a <=> b", Doc: "whether a equals b or both are NULL; never NULL itself",
		Overloads: allSafe(nullEqual[int64](), nullEqual[float64](), nullEqual[string](), nullEqual[bool]())},
	{Name: "LIKE", Class: classOperator, Usage: "s LIKE pattern [ESCAPE c]", Doc: "whether s matches: % is any text, _ one character; case matters",
		Overloads: overloads(like.safeIf(validEscape))},
	{Name: "REGEXP", Aliases: []string{"RLIKE"}, Class: classOperator, Usage: "s REGEXP pattern",
		Doc:       "whether a part of s matches the regular expression (RE2); case matters",
		Overloads: overloads(regexpOverload(column.Bool, nil, 0, -1, 0, nil))},

	{Name: "&", Class: classOperator, Usage: "a & b", Doc: "bits set in both INTs",
		WidthOfFirst: 2, Overloads: overloads(loop2(andBits))},
	{Name: "|", Class: classOperator, Usage: "a | b", Doc: "bits set in either INT",
		WidthOfFirst: 2, Overloads: overloads(loop2(orBits))},
	{Name: "^", Aliases: []string{"XOR"}, Class: classOperator, Usage: "XOR(a, b), or a ^ b in the dialect of MySQL", Doc: "bits set in one of the INTs only",
		WidthOfFirst: 2, Overloads: overloads(loop2(xorBits))},
	{Name: "<<", Class: classOperator, Usage: "a << n", Doc: "the bits of the INT a moved left by n; 0 if n is not from 0 to 63",
		WidthOfFirst: 2, Overloads: overloads(loop2(shiftLeft))},
	{Name: ">>", Class: classOperator, Usage: "a >> n", Doc: "the bits of the INT a moved right by n; the sign stays",
		WidthOfFirst: 2, Overloads: overloads(loop2(shiftRight))},
	{Name: "~", Class: classOperator, Usage: "~a", Doc: "the INT with all bits changed: -a - 1",
		WidthOfFirst: 1, Overloads: overloads(loop1(notBits))},
}
