// Package machine determines how much memory this process may take.
//
//	budget := machine.Budget()
package machine
