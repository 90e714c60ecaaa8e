// Package machine determines how much memory this process may take.
//
//	budget := machine.Budget(machine.Memory())
package machine
