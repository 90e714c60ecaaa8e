package catalog

// Prerequisites returns the stored names of the existing objects that must be made before o, with
// macros. Foreign keys and the owner of a sequence do not count, since they can be added later.
func (c Catalog) Prerequisites(o Object) (all []string) {
	o.mapNames(c.index.rewrite, func(d Dependency) string {
		name, _ := c.Find(d.On) // an ambiguous one stands for none
		if c.store.Has(name) && d.Part != ForeignKey && d.Part != Owner {
			all = append(all, name)
		}
		return ""
	})
	return all
}
