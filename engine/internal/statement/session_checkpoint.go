package statement

// Checkpoint is the settings that a session had at one time, apart from those of its open
// transaction. The zero value has those of the login.
type Checkpoint struct{ values *assignments }

// Checkpoint returns the settings for Restore.
func (s *Session) Checkpoint() Checkpoint { return Checkpoint{s.set.values.Load()} }

// Restore undoes what SET, RESET and set_config have changed since a checkpoint.
func (s *Session) Restore(c Checkpoint) { s.set.values.Store(c.values) }

// Savepoints returns how many savepoints the open transaction has.
func (t *Transaction) Savepoints() int {
	if !t.Open() {
		return 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.savepoints)
}
