package server

import (
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/match"
)

// Limits of the statements that AdmitQuery lets in beyond all others.
const (
	maxOperatorStatements = 32
	maxOperatorBytes      = 8 << 10
)

// aboutActivity finds the tables and functions of PostgreSQL that show or end work.
var aboutActivity = match.Regexp(`(?i)\bpg_(stat_activity|locks|blocking_pids|cancel_backend|terminate_backend)\b`)

// isForOperators reports whether a statement shows the state of the cluster, or ends work.
func isForOperators(text string) bool {
	if len(text) > maxOperatorBytes {
		return false
	}
	st, _ := sql.ParserOf(syntax.Postgres).Parse(text) // nil for one with parameters
	switch st.(type) {
	case *syntax.ShowQueries, *syntax.Kill, *syntax.ShowNodes, *syntax.ShowTables, *syntax.ShowReplicas:
		return true
	case *syntax.Select, nil:
		return aboutActivity().MatchString(text)
	}
	return false
}
