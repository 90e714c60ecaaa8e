// Package sqlstate lets an error carry PostgreSQL's code for it, from where it is made:
//
//	return sqlstate.Errorf(sqlstate.UndefinedColumn, "it has no column %s", name)
//
// The code survives wrapping with %w, and package cluster sends it to other nodes and to clients.
// An error needs none if its cause says enough, as a cancelled context does, or if PostgreSQL has
// no better code than "any other error". SQLState of package server has these rules.
package sqlstate
