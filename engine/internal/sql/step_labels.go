package sql

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

const stepsOpening, stepsClosing = "\n/* DataFrame ", " */"

// StepComment returns a comment for the end of a statement whose CTEs are called prefix1, prefix2
// and so on. Their errors at run time then name their methods, each of which must be one word. As a
// comment it passes through any client, and an older server ignores it.
func StepComment(prefix string, methods []string) string {
	return stepsOpening + prefix + " " + strings.Join(methods, " ") + stepsClosing
}

// methodsOfSteps returns the method of each CTE that the StepComment of a statement has.
func methodsOfSteps(statement string) map[string]string {
	text, closed := strings.CutSuffix(statement, stepsClosing)
	at := strings.LastIndex(text, stepsOpening)
	if !closed || at < 0 {
		return nil
	}
	prefix, words, _ := strings.Cut(text[at+len(stepsOpening):], " ")
	most := at / len(prefix+"1 AS (SELECT 1)") // the text has room for no more CTEs
	methods := map[string]string{}
	for method := range strings.FieldsSeq(words) {
		if len(methods) == most {
			break
		}
		methods[prefix+strconv.Itoa(len(methods)+1)] = method
	}
	return methods
}

// stepLabels is what a binder needs to label the steps of a DataFrame.
type stepLabels struct {
	methods map[string]string
	labeler plan.Labeler // nil before the first CTE
}

// labeled returns r, the query of w, with labels if it is a step of a DataFrame.
func (b *binder) labeled(w *ast.With, r *rel) *rel {
	if b.labels.labeler == nil {
		b.labels = stepLabels{methodsOfSteps(b.Source), plan.Labeler{}}
	}
	method := b.labels.methods[w.Name.Name]
	if method == "" {
		return r
	}
	names := make(map[int]string, len(r.cols))
	for i, c := range r.cols {
		if !strings.HasPrefix(c.name, plan.HiddenPrefix) {
			names[i] = c.name
		}
	}
	own := *r
	own.node = b.labels.labeler.Label(r.node, method, names)
	return &own
}
