// Package lostrows has what packages cluster and engine tell users of rows that no node has.
package lostrows
