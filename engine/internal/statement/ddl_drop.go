package statement

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// drop drops all objects of st with what depends on them, or none. Without a majority, where a
// transaction changes only one table, it checks all names and then drops them in turn.
func (s *statement) drop(st *syntax.Drop) (*Result, error) {
	return s.retry(isNewDependent, func() (*Result, error) { return s.tryDrop(st) })
}

func (s *statement) tryDrop(st *syntax.Drop) (*Result, error) {
	if len(st.Names) == 1 {
		if p, err := s.planDrop(st); err != nil {
			return nil, err
		} else if len(p.objects) <= 1 && p.altered == nil {
			return s.dropInTurn(st, p)
		} else if st.Exact && !p.altersTables() && !s.core.Node.CanCommit(s.ctx) {
			return s.dropAlone(st.Names[0].Name)
		}
	}
	return s.atomically(st.Names[0], func() (*Result, error) {
		p, err := s.planDrop(st)
		if err != nil {
			return nil, err
		}
		return s.dropInTurn(st, p)
	})
}

// dropAlone is Engine.Drop where the sequences of a table cannot be changed.
func (s *statement) dropAlone(name string) (*Result, error) {
	Warn(s.ctx, "without a majority, the sequences of "+name+" stay: drop them later")
	return orError(done("%s dropped", name), s.core.Node.Drop(s.ctx, name))
}

// dropPlan is what a DROP does.
type dropPlan struct {
	objects  map[string]syntax.Ref // the keys are stored names; an implied object has the Ref of another
	named    map[string]bool       // the objects that the statement names
	altered  []catalog.Dependency  // the parts that other tables lose
	seen     map[string]dependents // the dependents of objects
	missing  []string
	warnings []string
}

// needsMajority reports whether p drops a schema, a type or a sequence. Without a majority it would
// fail half way.
func (p *dropPlan) needsMajority() bool {
	for name := range p.objects {
		if !names.Table.Has(name) && !names.Macro.Has(name) {
			return true
		}
	}
	return false
}

func (p *dropPlan) altersTables() bool {
	return slices.ContainsFunc(p.altered, func(d catalog.Dependency) bool { return d.Part != catalog.Owner })
}

func (s *statement) planDrop(st *syntax.Drop) (*dropPlan, error) {
	p := &dropPlan{objects: map[string]syntax.Ref{}, named: map[string]bool{}, seen: map[string]dependents{}}
	for _, ref := range st.Names {
		name, err := s.nameToDrop(st, ref)
		switch {
		case errors.Is(err, cluster.ErrNoTable) && st.IfExists:
			p.missing = append(p.missing, ref.Name)
			continue
		case err != nil:
			return nil, s.dropError(st, ref, err)
		}
		p.objects[name], p.named[name] = ref, true
	}
	return p, s.planDependents(st, p)
}

// planMembers adds the objects of its schemas to p.
func (s *statement) planMembers(st *syntax.Drop, p *dropPlan) error {
	for _, name := range slices.Sorted(maps.Keys(p.objects)) {
		if !names.Schema.Has(name) {
			continue
		}
		p.seen[name] = s.membersOf(name)
		for _, member := range p.seen[name].members {
			if !p.named[member] && !st.Cascade {
				return s.stillNeeded(p.objects[name], "schema "+names.Own(name)+" has "+member)
			}
			p.objects[member] = p.objects[name]
		}
	}
	return nil
}

// planDependents adds to p what cannot stay without its objects.
func (s *statement) planDependents(st *syntax.Drop, p *dropPlan) error {
	if err := s.planMembers(st, p); err != nil {
		return err
	}
	all := (st.Cascade || s.planner.strict) && !st.Exact
	queue := slices.DeleteFunc(slices.Sorted(maps.Keys(p.objects)), names.Schema.Has)
	for ; len(queue) > 0; queue = queue[1:] {
		ref, seen := p.objects[queue[0]], s.dependentsOf(queue[0], all)
		p.seen[queue[0]] = seen
		if s.isDomain(queue[0]) { // nothing records which columns were declared with it
			p.warnings = append(p.warnings,
				"any columns of "+queue[0]+" keep its base type, default and constraints; ALTER TABLE changes them")
		}
		for _, d := range seen.all {
			_, gone := p.objects[d.Object]
			switch {
			case gone, d.Part == catalog.Default && !all && !s.isStrictTable(d.Object):
				continue
			case st.Exact && d.Part.IsQuery():
				continue
			case st.Exact && d.Part == catalog.Owner && s.isUsedByOthers(d):
				p.altered = append(p.altered, d)
			case d.Part != catalog.Owner && !st.Cascade:
				return s.stillNeeded(ref, d.String()+" depends on "+d.On)
			case d.Part == catalog.Owner, d.Part == catalog.TypeDefinition, d.Part.IsQuery():
				p.objects[d.Object], queue = ref, append(queue, d.Object)
			default:
				p.altered = append(p.altered, d)
			}
			if d.Part != catalog.Owner {
				p.warnings = append(p.warnings, d.String()+" was dropped with "+d.On)
			}
		}
	}
	return nil
}

// isUsedByOthers reports whether a sequence has a dependent besides its owner.
func (s *statement) isUsedByOthers(owned catalog.Dependency) bool {
	isOther := func(d catalog.Dependency) bool { return d.Object != owned.On }
	return slices.ContainsFunc(s.catalog().Dependents(s.ctx, owned.Object, true), isOther)
}

func (s *statement) isStrictTable(name string) bool {
	schema := s.now().LoggedSchema(name)
	return schema != nil && schema.Strict
}

// dropPart drops a dependent part of a table, or the OWNED BY of a sequence.
func (s *statement) dropPart(d catalog.Dependency) error {
	part := syntax.Alteration{Action: syntax.DropKey, Name: syntax.Ref{Name: d.Name}, Optional: true, Cascade: true}
	switch d.Part {
	case catalog.ColumnType:
		part.Action = syntax.DropColumn
	case catalog.Default:
		part.Action = syntax.SetDefault
	}
	_, err := s.nested(s.ctx, func(s *statement) (*Result, error) {
		if d.Part == catalog.Owner {
			_, name := names.KindOf(names.Absolute(d.Object))
			return s.defineSequence(&syntax.DefineSequence{Name: syntax.Ref{Name: name}, Alters: true, Owner: &syntax.Ref{}})
		}
		return s.alter(&syntax.AlterTable{Table: syntax.Ref{Name: names.Absolute(d.Object)},
			Parts: []syntax.Alteration{part}})
	})
	return err
}

func (s *statement) stillNeeded(ref syntax.Ref, why string) error {
	return syntax.NewCodedError(sqlstate.DependentObjectsStillExist, s.text, ref.Pos, "nothing was dropped: "+why,
		"with CASCADE at its end, the statement drops that too", nil)
}

// dropInTurn drops in the order of the names, so that two statements do not wait for each other.
func (s *statement) dropInTurn(st *syntax.Drop, p *dropPlan) (*Result, error) {
	if p.needsMajority() {
		if err := s.core.Node.CatchUp(s.ctx); err != nil {
			return nil, err
		}
	}
	Warn(s.ctx, p.warnings...)
	for _, d := range p.altered {
		if err := s.dropPart(d); err != nil {
			return nil, err
		}
	}
	var dropped []string
	for _, name := range slices.Sorted(maps.Keys(p.objects)) {
		ref := p.objects[name]
		s.noteSequence(name)
		err := s.guarded(p.seen[name], func(ctx context.Context) error { return s.core.Node.Drop(ctx, name) })
		missing := errors.Is(err, cluster.ErrNoTable)
		switch {
		case missing && st.Of != names.Schema && p.named[name] && st.IfExists:
			p.missing = append(p.missing, ref.Name)
		case err == nil, missing && (st.Of == names.Schema || !p.named[name]): // a schema may have no marker
			if p.named[name] {
				dropped = append(dropped, name)
			}
		case dropped != nil && cluster.TxOf(s.ctx) == nil:
			// The error has no cause, because a retry would not find the tables that are gone.
			return nil, syntax.NewCodedError(sqlstate.Of(err), s.text, ref.Pos,
				err.Error()+"; dropped before that: "+strings.Join(dropped, ", "), "", nil)
		default:
			return nil, s.dropError(st, ref, err)
		}
	}
	var parts []string
	if dropped != nil {
		parts = append(parts, strings.Join(dropped, ", ")+" dropped")
	}
	if p.missing != nil {
		parts = append(parts, "there was no "+strings.Join(p.missing, ", "))
	}
	return &Result{Message: strings.Join(parts, "; ")}, nil
}

// nameToDrop returns the name in the catalogue of what ref stands for in st.
func (s *statement) nameToDrop(st *syntax.Drop, ref syntax.Ref) (name string, err error) {
	if st.Exact {
		return ref.Name, nil
	}
	if name, err = s.nameOf(st.Of.Of(ref.Name)); err != nil {
		return "", err
	}
	switch st.Of {
	case names.Schema:
		if name = s.catalog().FindSchema(names.Own(ref.Name)); name == "" {
			return "", cluster.ErrNoTable
		}
		return names.Schema.Of(name), nil
	case names.Macro:
		name = syntax.MacroName(names.Own(ref.Name))
		if signature := st.Signatures[ref]; signature != nil && s.hasOtherSignature(name, signature) {
			return "", syntax.NewCodedError(sqlstate.UndefinedFunction, s.text, ref.Pos,
				"function "+ref.Name+" has other parameters", "the name alone drops it", cluster.ErrNoTable)
		}
	case names.Table:
		err = s.checkRelation(ref, droppedKind(st))
	}
	if err == nil && len(st.Names) > 1 && !s.now().Has(name) { // Drop checks a single one
		err = cluster.ErrNoTable
	}
	return name, err
}

func (s *statement) dropError(st *syntax.Drop, ref syntax.Ref, err error) error {
	if st.Exact { // there is no SQL to point at
		return err
	}
	ref.Name = st.Of.Of(ref.Name)
	return s.at(ref, err)
}
