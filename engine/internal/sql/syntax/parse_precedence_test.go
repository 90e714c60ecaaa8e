package syntax

import (
	"errors"
	"math/rand"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/system/task"
)

func TestRandomOperatorsGiveAWholeTreeOrAnError(t *testing.T) {
	pieces := strings.Split("a,a,a,a,a,a,a,a,'x',-,~,!,NOT,+,^,||,&,&&,->,->>,#>,@>,?,=,AND,OR,IS NULL,IN (a),LIKE,"+
		"ESCAPE,BETWEEN,IS DISTINCT FROM,AT TIME ZONE,::int,ANY (a),= ANY (a)", ",")
	r, parsed := rand.New(rand.NewSource(1)), 0
	for i := range 20_000 {
		text := "SELECT (a"
		for range 1 + r.Intn(6) {
			text += " " + pieces[r.Intn(len(pieces))]
		}
		st, err := Parser{Dialect: []Dialect{Postgres, DuckDB}[i%2]}.Parse(text + ")")
		if errors.As(err, new(*task.Panic)) {
			t.Fatalf("%s): %v", text, err)
		} else if err != nil {
			continue
		}
		parsed++
		ast.Walk(st.(*Select).Query.Body, func(n ast.Node) {
			_, isGroup := n.(*group)
			if cast, ok := n.(*ast.Cast); isGroup || ok && cast.X == nil {
				t.Fatalf("%s) has an unfinished %T", text, n)
			}
		})
	}
	if parsed < 500 {
		t.Errorf("only %d expressions were parsed", parsed)
	}
}
