package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// structUpdate binds STRUCT_UPDATE(s, a := 1). A member keeps its place, and a new one comes last.
func (b *binder) structUpdate(e *ast.Call, sc *scope) (plan.Expr, error) {
	s, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	}
	if !plan.KindOf(s).IsStruct() {
		return nil, b.Errorf(e.Lo, "", "STRUCT_UPDATE needs a STRUCT, not %s", b.typeNameOf(s))
	}
	b.allMembers = true
	var names []string
	var values []plan.Expr
	for _, m := range plan.KindOf(s).Members() {
		names, values = append(names, m.Name), append(values, newPath(s, jsontext.Step{Key: m.Name}, m.Type))
	}
	assigned := map[int]bool{}
	for _, arg := range e.Args[1:] {
		member, ok := arg.(*ast.Named)
		if !ok {
			return nil, b.Errorf(start(arg), "write name := value", "a member needs a name")
		}
		at := slices.Index(names, member.Name)
		if at < 0 {
			at = slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, member.Name) })
		}
		if at < 0 {
			at, names, values = len(names), append(names, ""), append(values, nil)
		}
		if assigned[at] {
			return nil, b.CodedErrorf(sqlstate.DuplicateColumn, start(arg), "", "STRUCT_UPDATE has two values for %s", member.Name)
		}
		assigned[at], names[at] = true, member.Name
		if values[at], err = b.expr(member.X, sc); err != nil {
			return nil, err
		}
	}
	x, err := plan.StructLiteral(names, values)
	return x, b.at(e.Lo, err)
}
