package storage

// EachEarlier calls f with the number, the schema and the chunks of each earlier version of t,
// newest first, until f returns false.
func (t *TableState) EachEarlier(f func(number uint64, version *TableState) bool) (err error) {
	state := t
	for _, d := range HistoryOf(t).earlier.All() {
		if state, err = d.undo(state); err != nil || !f(d.Number, state) {
			return err
		}
	}
	return nil
}

// Move returns other chunks with the same rows for an earlier version. If ok is false, that version
// and all older ones stay as they are.
type Move func(number uint64, version *TableState) (chunks []Chunk, ok bool)

// MoveVersions gives e.New the versions of e.Old, in the chunks that move returns.
//
// Nodes name a list of chunks by its revision. So the moved versions get new ones, and e.New that
// after these.
func (e Edit) MoveVersions(move Move) error {
	h := *e.Old.History
	h.runs = true
	successor := e.New
	var moved []*delta
	err := e.Old.EachEarlier(func(number uint64, own *TableState) bool {
		chunks, ok := move(number, own)
		if ok {
			own = &TableState{Schema: own.Schema, Chunks: chunks, Loaded: own.Loaded}
		}
		key := versionKey(number)
		d := h.earlier.Get(key).between(own, successor, h.runs)
		h.set(key, d)
		if ok {
			moved, successor = append(moved, d), own
		}
		return ok
	})
	e.New.Revision += uint64(len(moved))
	for i, d := range moved {
		d.revision = e.New.Revision - 1 - uint64(i)
	}
	e.New.History = &h
	return err
}

// KeepVersion gives e.New the versions of e.Old, although it may have other chunks.
func (e Edit) KeepVersion() error {
	return e.MoveVersions(func(uint64, *TableState) ([]Chunk, bool) { return nil, false })
}
