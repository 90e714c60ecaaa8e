// Package distribute runs plans on the nodes that have the data. As the coordinator of a query, it
// runs the stages that package fragment chooses. As a worker, it runs its part of each.
//
// Begin with [Runner], which stands for this node. [Runner.Options] lets exec distribute a plan.
// A stage is one request to each node that takes part (query_stage.go is the coordinator's side,
// and stage.go the worker's). Its rows are routed to partitions (route.go), and stay on the node as
// blocks (output.go) until later stages have pulled them (input.go). If a node fails, all stages
// start again on the others (query.go).
//
// The rows of a plan.Remote stream to the coordinator instead, and the part of a node that fails is
// retried on other replicas (units.go and fragments.go). legacy.go serves the shuffles of older
// coordinators.
package distribute
