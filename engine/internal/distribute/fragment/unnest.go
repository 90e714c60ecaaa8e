package fragment

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func (e *encoder) unnest(n *plan.FlatMap) {
	e.node(n.Input)
	e.flag(n.Outer)
	e.count(len(n.Lists))
	for _, l := range n.Lists {
		e.expr(l.X)
		e.shared(l.Separator)
		e.flag(l.Members)
	}
	e.count(len(n.Parts))
	for _, p := range n.Parts {
		e.shared(p.Name)
		e.count(p.List + 1)
		e.byte(byte(p.Of))
		e.shared(p.Path)
		e.shared(p.Type.EncodeForParts())
	}
	e.lossy = true
}

func (d planDecoder) unnest() plan.Node {
	n := &plan.FlatMap{Input: d.node(), Outer: d.Flag()}
	for i := d.count(); (i > 0 || n.Lists == nil) && d.Err == nil; i-- {
		l := plan.List{X: d.expr(n.Input.Fields()), Separator: d.shared(), Members: d.Flag()}
		n.Lists = append(n.Lists, l)
		if l.X.Type() != column.String {
			d.Failf("a list of type %s", l.X.Type())
		}
	}
	for i := d.count(); i > 0 && d.Err == nil; i-- {
		p := plan.Part{Name: d.shared(), List: d.index(len(n.Lists)+1, "list") - 1,
			Of: plan.PartKind(d.index(int(plan.Text)+1, "kind of part")), Path: d.shared()}
		var err error
		p.Type, err = sqltype.DecodeType(d.shared())
		want := []column.Type{p.Type.Storage, column.Int, column.Int, column.String, column.String}[p.Of]
		if err != nil || p.Type.Storage != want || p.List < 0 && p.Of != plan.Position || p.Of == plan.Key && !n.Lists[p.List].Members {
			d.Failf("a wrong part %s of a list", p.Name)
		}
		n.Parts = append(n.Parts, p)
	}
	return n
}
