// Package machine finds out how much memory this process may take.
//
//	budget := machine.Budget(machine.Memory())
package machine
