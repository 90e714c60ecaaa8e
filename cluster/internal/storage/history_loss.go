package storage

import (
	"crypto/rand"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// lossPrefix begins no stored name.
const lossPrefix = "\x1floss "

func init() { timetravel.Losses = losses }

// LossObject returns l with a name and an id of its own, so that no other Loss hides it. What
// several dependents need is stored once.
func LossObject(l timetravel.Loss) timetravel.Object {
	var needed []timetravel.Object
	positions := map[string]int{}
	appendNeed := func(b []byte, o timetravel.Object) []byte {
		if _, known := positions[o.Name]; !known {
			positions[o.Name] = len(needed)
			needed = append(needed, o)
		}
		return appendCount(b, positions[o.Name])
	}
	dependents := appendList(nil, l.Dependents, func(b []byte, d timetravel.Dependent) []byte {
		b = codec.AppendText(appendObjectWithID(b, d.Object), string(d.Schema))
		return appendList(codec.AppendFlag(b, d.ForeignKey), d.Needs, appendNeed)
	})
	b := appendObjectWithID(nil, timetravel.Object{Columns: l.Columns})
	b = append(appendList(b, needed, appendObjectWithID), dependents...)
	id := rand.Text()
	return timetravel.Object{ID: id, Name: lossPrefix + id, Text: string(b)}
}

// losses is timetravel.Losses.
func losses(objects []timetravel.Object) (all []timetravel.Loss, err error) {
	for _, o := range slices.Backward(objects) {
		if !strings.HasPrefix(o.Name, lossPrefix) {
			continue
		}
		r := &codec.Reader{B: []byte(o.Text)}
		l := readLoss(r)
		if r.End() != nil {
			err = r.Err
			continue
		}
		all = append(all, l)
	}
	return all, err
}

func readLoss(r *codec.Reader) timetravel.Loss {
	columns := readObjectWithID(r).Columns
	needed := readList(r, func() timetravel.Object { return readObjectWithID(r) })
	readNeed := func() timetravel.Object {
		at := r.Uvarint()
		if at >= uint64(len(needed)) {
			r.Failf("a dependent needs an unknown object")
			return timetravel.Object{}
		}
		o := needed[at]
		o.LatestText = o.Text
		return o
	}
	return timetravel.Loss{Columns: columns, Dependents: readList(r, func() timetravel.Dependent {
		return timetravel.Dependent{
			Object: readObjectWithID(r), Schema: r.Bytes(), ForeignKey: r.Flag(), Needs: readList(r, readNeed),
		}
	})}
}
