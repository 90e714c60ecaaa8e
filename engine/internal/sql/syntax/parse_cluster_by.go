package syntax

const clusterByUsage = "CREATE TABLE t … CLUSTER BY (column, …), or ALTER TABLE t CLUSTER BY {(column, …) | NONE}"

// clusterBy reads CLUSTER BY (column, …) into key, if it follows and key has none yet.
func (p *parser) clusterBy(key *[]Ref) (err error) {
	if *key == nil && p.acceptWords("cluster", "by") {
		*key, err = p.sortKey()
	}
	return err
}

// sortKey reads the columns after CLUSTER BY.
func (p *parser) sortKey() (key []Ref, _ error) {
	if !p.acceptKind(openToken) {
		return nil, p.expected("( after CLUSTER BY", clusterByUsage)
	}
	for more := true; more; more = p.acceptKind(commaToken) {
		ref, err := p.columnRef(clusterByUsage)
		if err != nil {
			return nil, err
		}
		key = append(key, ref)
	}
	if !p.acceptKind(closeToken) {
		return nil, p.expected(", or ) in the list of columns", clusterByUsage)
	}
	return key, nil
}
