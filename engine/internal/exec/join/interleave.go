package join

import (
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// interleaver puts unmatched probe rows between the matched ones. It is a little cheaper to pass
// them on after the matches of their batch, but then the order depends on where batches end, and so
// on the memory of the query.
type interleaver struct {
	probe       *vector.Batch
	next        int32 // the first probe row that has not been passed on
	rows, build []int32
	missing     []bool
}

// interleave passes on some matches, and the rows before and between them that have none.
func (p *Prober) interleave(rows, build []int32, pairs *vector.Batch) error {
	v, gaps := &p.between, false
	next := v.next
	for _, r := range rows {
		gaps, next = gaps || r > next, r+1
	}
	if !gaps {
		v.next = next
		return p.push(pairs)
	}
	v.rows, v.build, v.missing = key.Resize(v.rows, vector.Size), key.Resize(v.build, vector.Size), key.Resize(v.missing, vector.Size)
	for i := 0; i < len(rows); {
		n := 0
		for ; i < len(rows) && n < vector.Size; n++ {
			r := min(rows[i], v.next)
			v.rows[n], v.build[n], v.missing[n] = r, build[i], r < rows[i]
			v.next, p.found[r] = r+1, true
			if r == rows[i] {
				i++
			}
		}
		p.j.combine(&p.out, v.probe, v.rows[:n], p.j.build, v.build[:n])
		if width := p.j.build.Width(); width > 0 && p.j.node.BuildLeft {
			p.out.Pad(0, v.missing[:n])
		} else if width > 0 {
			p.out.Pad(v.probe.Width(), v.missing[:n])
		}
		p.out.Seq, p.out.Stop, p.out.Place = v.probe.Seq, v.probe.Stop, v.probe.Place
		if err := p.push(&p.out); err != nil {
			return err
		}
	}
	return nil
}
