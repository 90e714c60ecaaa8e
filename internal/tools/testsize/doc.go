// Package testsize lets a test choose its rows, seeds and rounds by how it is run:
//
//	rows := testsize.Of(2_000, 20_000, 300_000)
//
// The three tiers are `make race`, `make test` and `make long`. A test should take a second at
// most in the first two, and checks the same things in all of them.
package testsize
