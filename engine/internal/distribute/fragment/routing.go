package fragment

import (
	"slices"
	"sort"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Routing chooses the partitions of each row of a stage. It is a ByHash, ByRanges, BySplitters or
// ByPosition. Their Keys are columns of the stage's plan.
type Routing interface{ message() routingMessage }

// ByHash sends a row to the partition of the hash of its keys.
type ByHash struct{ Keys []int }

// ByRanges sends a row to the nodes that a placement gives to its key if that is one INT, and
// otherwise to the hash of its keys. If the stage HasArrays, it is their group.FirstSlot.
type ByRanges struct {
	Keys      []int
	Placement *plan.Placement
	AnyOne    bool // a row goes to one of the nodes of its range, and not to all
}

// BySplitters sends a row to the partition of the number of splitters that sort before its keys.
type BySplitters struct {
	Keys      []int
	Desc      []bool // the direction of each key
	Splitters [][]column.Value
}

// ByPosition sends a row to the partition of the number of Cuts up to its Seq.
type ByPosition struct{ Cuts []uint64 }

// Of returns the number of Cuts up to a Seq.
func (r ByPosition) Of(seq uint64) int {
	return sort.Search(len(r.Cuts), func(i int) bool { return r.Cuts[i] > seq })
}

// routingMessage is a Routing as nodes send it: the fields of all kinds, of which most are empty.
type routingMessage struct {
	keys      []int
	placement *plan.Placement
	anyOne    bool
	desc      []bool
	splitters [][]column.Value
	cuts      []uint64
}

func (r ByHash) message() routingMessage     { return routingMessage{keys: r.Keys} }
func (r ByPosition) message() routingMessage { return routingMessage{cuts: r.Cuts} }

func (r ByRanges) message() routingMessage {
	return routingMessage{keys: r.Keys, placement: r.Placement, anyOne: r.AnyOne}
}

func (r BySplitters) message() routingMessage {
	return routingMessage{keys: r.Keys, desc: r.Desc, splitters: r.Splitters}
}

// HasKeys reports whether the values of a row choose its partition.
func (s *Stage) HasKeys() bool { return s.Routing != nil && s.Routing.message().keys != nil }

// HasArrays reports whether s routes the state of a Partial by its arrays.
func (s *Stage) HasArrays() bool {
	p, isPartial := s.Plan.(*plan.Partial)
	to, byRanges := s.Routing.(ByRanges)
	hasArrays := isPartial && p.Domains != nil
	return hasArrays && byRanges && to.Keys[0] == len(p.Schema)-1
}

func (e *encoder) routing(r Routing) {
	var m routingMessage
	if r != nil {
		m = r.message()
	}
	e.columns(m.keys)
	e.flag(m.placement != nil)
	if m.placement != nil {
		e.placement(m.placement)
		e.flag(m.anyOne)
	}
	e.flag(m.desc != nil)
	if m.desc != nil {
		for _, desc := range m.desc {
			e.flag(desc)
		}
		e.count(len(m.splitters))
		for _, v := range slices.Concat(m.splitters...) {
			e.value(v)
		}
	}
	e.count(len(m.cuts))
	for _, seq := range m.cuts {
		e.number(int64(seq))
	}
}

// routing reads the Routing of a stage whose plan has some columns.
func (d planDecoder) routing(fields []column.Field) (r Routing) {
	keys := d.columns(len(fields))
	if keys != nil {
		r = ByHash{keys}
	}
	if d.Flag() && d.Err == nil {
		r = ByRanges{keys, d.placement(), d.Flag()}
		if keys == nil {
			d.Failf("ranges without keys")
		}
	}
	if d.Flag() && d.Err == nil && keys != nil {
		r = d.splitters(keys, fields)
	}
	var cuts []uint64
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		cuts = append(cuts, uint64(d.Varint()))
	}
	if cuts != nil {
		r = ByPosition{cuts}
	}
	return r
}

func (d planDecoder) splitters(keys []int, fields []column.Field) BySplitters {
	r := BySplitters{Keys: keys}
	for range keys {
		r.Desc = append(r.Desc, d.Flag())
	}
	r.Splitters = make([][]column.Value, d.Count(min(d.nodes-1, exec.MaxSplitters)))
	for i := range r.Splitters {
		for _, k := range keys {
			r.Splitters[i] = append(r.Splitters[i], d.value(fields[k].Type))
		}
	}
	if d.Err == nil && !slices.IsSortedFunc(r.Splitters, r.compareFirstKeys) {
		d.Failf("splitters that do not ascend")
	}
	return r
}

func (r BySplitters) compareFirstKeys(a, b []column.Value) int {
	if r.Desc[0] {
		a, b = b, a
	}
	return a[0].Compare(b[0])
}
