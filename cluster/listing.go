package cluster

// BaseID returns the id of the table, which is the same in all its versions. A table that replaces
// it has another one, as has the result of an UPDATE or DELETE in a cluster.
func (t *Table) BaseID() string { return t.stored.id }
