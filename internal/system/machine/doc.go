// Package machine determines how much memory and how many files this process may take.
//
//	budget := machine.Budget()
package machine
