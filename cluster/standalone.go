package cluster

// clustered reports whether tables are shared with other nodes. Otherwise the node is standalone,
// and may use the log.
func (n *Node) clustered() bool { return n.net != nil }

// becomeStandalone reports whether a commit may use the log.
func (n *Node) becomeStandalone() bool { return !n.clustered() }
