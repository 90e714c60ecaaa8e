// Package feature names what the nodes of older releases cannot do. A table in
// cluster/protocol_features.go says with which protocol each feature came.
//
//	if cluster.AnyLacks(node.Members(), feature.Log) {
//		// Do only what the older nodes understand.
//	}
package feature
