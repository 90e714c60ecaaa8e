package source

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/sor"
)

// putSuspects notes the suspects of a range. Those without lines replace no others.
func (p *parsedRanges) putSuspects(r int, suspects []sor.Suspect, hasLines bool) {
	p.cache.mu.Lock()
	defer p.cache.mu.Unlock()
	if suspects != nil && (hasLines || p.suspects[r] == nil) {
		p.suspects[r] = suspects
	}
}

func (p *parsedRanges) getSuspects(r int) []sor.Suspect {
	p.cache.mu.Lock()
	defer p.cache.mu.Unlock()
	return p.suspects[r]
}

// sendSuspects sends the suspects of surveyed ranges. Older nodes neither send nor read them.
func (t *textTable) sendSuspects(ranges []int, out func([]byte) error) error {
	var b []byte
	for _, r := range ranges {
		for _, s := range t.parsed.getSuspects(r) {
			b = binary.AppendUvarint(b, uint64(r))
			b = binary.AppendUvarint(codec.AppendText(b, s.First.Reason), uint64(s.Rows))
		}
	}
	if b == nil {
		return nil
	}
	return out(b)
}

// setSuspects adds up what all nodes have sent, and finds the first line for each reason.
func (t *textTable) setSuspects(ctx context.Context, b []byte) error {
	in, rows, first := &codec.Reader{B: b}, map[string]int64{}, map[string]int{}
	for len(in.B) > 0 && in.Err == nil {
		r, reason := in.Count(t.Chunks()-1), in.Text()
		if known, ok := first[reason]; !ok || r < known {
			first[reason] = r
		}
		rows[reason] += in.Size()
	}
	if in.End() != nil {
		return cluster.ErrGarbled
	}
	for _, r := range slices.Compact(slices.Sorted(maps.Values(first))) {
		if known := t.parsed.getSuspects(r); len(known) == 0 || known[0].First.Line == 0 {
			if _, err := t.parse(ctx, r, t.cols, true); err != nil {
				return err
			}
		}
		for _, s := range t.parsed.getSuspects(r) {
			if first[s.First.Reason] == r {
				t.suspects = append(t.suspects, sor.Suspect{First: s.First, Rows: rows[s.First.Reason]})
			}
		}
	}
	return nil
}
