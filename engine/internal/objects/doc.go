// Package objects has the definitions that are stored as the text of a view: those of sequences and
// enum types, and the comments of a real view. Package names says under which names.
//
// As views they take part in transactions, replication and backups without code of their own:
//
//	q := objects.NewSequence()
//	first, count := q.Reserve(100)
//	err := node.CreateView(ctx, names.Sequence.Of("ids"), objects.Encode(q), objects.Fields, true)
package objects
