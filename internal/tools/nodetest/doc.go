// Package nodetest helps tests that run nodes of a cluster.
package nodetest
