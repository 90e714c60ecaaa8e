// Package catalog gives types to the objects of the flat catalogue, and finds what depends on them.
//
// A Store knows only tables and views, each under a name of package names. Schemas, sequences,
// types, macros and roles are stored as hidden views, and so take part in transactions,
// replication and backups. Only this package knows their encoding: see Definition.
//
// Dependencies are not stored. They follow from the definitions, whose SQL a Rewriter reads. An
// Index remembers them from one version of the store to the next, so a question costs time for
// the changes in between, and not for all objects.
//
//	c := catalog.New(store, index)
//	q, ok := c.Sequence(names.Sequence.Of("ids"))
//	for _, d := range c.Dependents(ctx, "sales", true) { … }
package catalog
