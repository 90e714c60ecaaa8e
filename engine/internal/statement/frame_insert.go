package statement

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// InsertFrame is RunFrame for an INSERT, whose text ends before its query. standard holds only for
// the DataFrame: its rows enter the table by the rules of s.
func (s *Session) InsertFrame(ctx context.Context, insert string, last *frame.Step, standard bool) (*Result, error) {
	rows := FrameArgument{Last: last, Standard: standard, Session: s, IsStored: true}
	args := []syntax.Arg{{Code: &syntax.GoCode{What: frameText, Value: rows, IsFrame: true}}}
	return s.watched(ctx, frameKind, frameText, func(ctx context.Context) (*Result, error) {
		st, release, err := Parse(ctx, nil, s.Settings().Dialect, insert+"FROM $1", args)
		defer release()
		if err != nil {
			return nil, err
		}
		st.(*syntax.Change).MarkGenerated()
		return s.core.run(ctx, s, st, frameText, args)
	})
}
