package sor

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

// sentTally is a tally on its way to another process.
type sentTally struct {
	Fields []any          // see tally.fields
	Texts  [][]byte       // see tally.texts
	Shapes map[int][]byte // the encoded types
	Causes map[int64]int  // indexes of knownCauses, by the offset of the row
}

// knownCauses are the causes of malformed rows that a reader tells apart.
var knownCauses = []error{errNotClosed, errBracketNotClosed, errLongRow, errFieldCount}

// fields returns pointers to what JSON can hold of t.
func (t *tally) fields() []any {
	return []any{
		&t.rows, &t.bytes, &t.lines, &t.dropped, &t.malformed, &t.extra, &t.mismatches, &t.problems, &t.failure,
		&t.headers, &t.loose, &t.looseLine, &t.long, &t.invalid, &t.invalidLine, &t.invalidAt, &t.plain, &t.suspects,
		&t.altered, &t.findings, &t.rejects, &t.evidence, &t.refusal, &t.times, &t.mayEscape,
	}
}

// texts returns the strings that quote the input. JSON would replace their invalid bytes.
func (t *tally) texts() (all []*string) {
	if t.failure != nil {
		all = append(all, &t.failure.Reason)
	}
	for i := range t.problems {
		all = append(all, &t.problems[i].Reason)
	}
	for i := range t.findings.Changes {
		all = append(all, &t.findings.Changes[i].Example)
	}
	for i := range t.rejects.Rows {
		all = append(all, &t.rejects.Rows[i].Reason)
	}
	return all
}

func (t *tally) encode() ([]byte, error) {
	s := sentTally{Fields: t.fields(), Shapes: map[int][]byte{}, Causes: map[int64]int{}}
	for _, text := range t.texts() {
		s.Texts = append(s.Texts, []byte(*text))
	}
	for col, tree := range t.shapes {
		s.Shapes[col] = []byte(tree.Type().EncodeFull())
	}
	for _, p := range t.causes {
		s.Causes[p.Offset] = slices.IndexFunc(knownCauses, func(err error) bool { return errors.Is(p.cause, err) })
	}
	return json.Marshal(s)
}

// decodeTally returns a tally that can be added to r.
func decodeTally(encoded []byte, r *Report) (*tally, error) {
	t := new(tally)
	s := sentTally{Fields: t.fields()}
	if json.Unmarshal(encoded, &s) != nil {
		return nil, errBadPart
	}
	texts := t.texts()
	if len(t.mismatches) != len(r.Fields) || len(t.plain) != len(r.Fields) || len(texts) != len(s.Texts) {
		return nil, errBadPart
	}
	if t.malformed > 0 && len(t.problems) == 0 {
		return nil, errBadPart
	}
	for i, text := range texts {
		*text = string(s.Texts[i])
	}
	for col, text := range s.Shapes {
		shape, err := sqltype.DecodeType(string(text))
		if err != nil || col < 0 || col >= len(r.Nested) {
			return nil, errBadPart
		}
		t.shape(col).Widen(shape)
	}
	for offset, i := range s.Causes {
		if i >= 0 && i < len(knownCauses) {
			t.causes = append(t.causes, causedProblem{Problem{Offset: offset}, knownCauses[i]})
		}
	}
	return t, nil
}
