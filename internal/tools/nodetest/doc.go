// Package nodetest helps tests that run nodes of a cluster, or that need simulated time.
package nodetest
