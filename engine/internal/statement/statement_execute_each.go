package statement

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// maxExecutedBytes limits the queries of a syntax.ExecuteEach, whose texts are all in memory.
const maxExecutedBytes = 16 << 20

func (s *statement) executeEach(st *syntax.ExecuteEach) (*Result, error) {
	var queries []string
	bytes := 0
	err := s.eachValue(st.Query, func(v column.Value) error {
		queries, bytes = append(queries, strings.Clone(v.Str)), bytes+len(v.Str)
		if v.Str == "" {
			return sqlstate.New(sqlstate.InvalidParameterValue, "EXECUTE needs the text of a query")
		} else if bytes > maxExecutedBytes {
			return sqlstate.New(sqlstate.ProgramLimitExceeded, "the queries of a DO block can have 16 MiB")
		}
		return nil
	})
	for i := 0; i < len(queries) && err == nil; i++ {
		err = s.eachValue(queries[i], func(column.Value) error { return nil })
	}
	return orError(done("%s run", plan.Plural(int64(len(queries)), "statement")), err)
}

// eachValue runs a query of the dialect postgres, and calls f for its first column in each row.
func (s *statement) eachValue(query string, f func(column.Value) error) error {
	st, err := sql.ParserOf(syntax.Postgres).ParseStored(query)
	if err != nil {
		return err
	}
	q, ok := st.(*syntax.Select)
	if !ok {
		return sqlstate.New(sqlstate.FeatureNotSupported, "a DO block can only EXECUTE queries")
	}
	s.renewPlanner(false)
	rows, err := s.query(q.Query)
	if err != nil {
		return err
	}
	defer rows.Close()
	for b := rows.Next(); b != nil; b = rows.Next() {
		for row := range b.Len() {
			if err := f(b.Col(0).Value(row)); err != nil {
				return err
			}
		}
	}
	return rows.Err()
}
