package cluster

import (
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/summary"
)

// summaries returns the cache for what follows from ChunkRows and ChunkStats, or nil.
func (t *Table) summaries() *summary.Cache {
	if t.hasRowIDs() {
		return t.version.rowIDSummaries
	} else if t.version != nil {
		return t.version.summaries
	}
	c := t.content
	c.summarizing.Do(func() { c.summaries = summary.NewCache(t.Chunks()) })
	return c.summaries
}

// startSummaries gives a new layout its caches, with what is still valid in those of another
// version. That may be nil.
func (l *layout) startSummaries(old *layout) {
	l.summaries, l.rowIDSummaries = summary.NewCache(len(l.chunks)), summary.NewCache(len(l.chunks))
	if len(l.chunks) <= summary.GroupChunks || old == nil || !l.hasColumnsOf(old) {
		return
	}
	former := l.piecesIn(old)
	same := func(c, was chunkRef) bool {
		return former[c.piece] == was.piece && c.index == was.index && c.deleted == was.deleted
	}
	changed := func(chunk int) bool {
		c, was := &l.chunks[chunk], &old.chunks[chunk]
		return !same(*c, *was) || !slices.EqualFunc(c.patches, was.patches, same)
	}
	l.summaries.Inherit(old.summaries, changed)
	l.rowIDSummaries.Inherit(old.rowIDSummaries, changed)
}

// hasColumnsOf reports whether two versions have the same columns, leaves and fills.
func (l *layout) hasColumnsOf(old *layout) bool {
	sameSchema := l.state == old.state
	if l.state != nil && old.state != nil {
		sameSchema = l.state.Schema == old.state.Schema
	}
	return sameSchema && slices.Equal(l.leaves, old.leaves)
}

// piecesIn returns the position that each piece has in another version, or -1.
func (l *layout) piecesIn(old *layout) []int {
	numbers := make(map[*storage.Manifest]int, len(old.contents))
	for i, c := range old.contents {
		numbers[c.manifest] = i
	}
	former := make([]int, len(l.contents))
	for i, c := range l.contents {
		at, ok := numbers[c.manifest]
		if !ok || !slices.Equal(l.positions[i], old.positions[at]) {
			at = -1
		}
		former[i] = at
	}
	return former
}
