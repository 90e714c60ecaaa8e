package statement

import (
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// relationKind tells apart the objects that share the names of tables.
type relationKind string

const (
	plainTable       relationKind = "table"
	plainView        relationKind = "view"
	materializedView relationKind = "materialized view"
)

// droppedKind returns the kind of relations that st drops.
func droppedKind(st *syntax.Drop) relationKind {
	if st.View {
		return plainView
	} else if st.Materialized {
		return materializedView
	}
	return plainTable
}

// checkRelation returns an error if ref is a relation of another kind.
func (s *statement) checkRelation(ref syntax.Ref, want relationKind) error {
	name, err := s.nameOf(ref.Name)
	if err != nil {
		return s.at(ref, err)
	}
	is, err := s.relationKind(name)
	switch {
	case err != nil && want != plainTable:
		return err
	case err != nil || is == want: // DROP TABLE removes damaged tables too
		return nil
	}
	why := fmt.Sprintf("%s is a %s, not a %s", name, is, want)
	hint := "DROP " + strings.ToUpper(string(is)) + " removes it"
	return syntax.NewCodedError(sqlstate.WrongObjectType, s.text, ref.Pos, why, hint, nil)
}

// checkAltered returns an error if ALTER MATERIALIZED VIEW names another relation. ALTER TABLE
// takes any.
func (s *statement) checkAltered(ref syntax.Ref, materialized bool) error {
	if !materialized || !s.exists(ref.Name) {
		return nil
	}
	return s.checkRelation(ref, materializedView)
}

// relationKind returns that of a stored name.
func (s *statement) relationKind(name string) (relationKind, error) {
	if catalog.IsMaterialized(s.now().LoggedSchema(name)) {
		return materializedView, nil
	}
	t, err := s.peek(name)
	if err != nil {
		return "", err
	}
	defer t.Release()
	if t.View() != "" {
		return plainView, nil
	}
	return plainTable, nil
}
