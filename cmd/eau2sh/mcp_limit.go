package main

import (
	"context"
	"errors"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

// defaultAnswerLimit is for the rows of an answer, which may have noteBytes more. JSON may take six
// bytes for one, and the protocol's client for Go refuses a message of more than 16 MiB.
const defaultAnswerLimit, noteBytes = 2_000_000, 100_000

// limitedText is a writer that takes limit bytes, and then fails.
type limitedText struct {
	limit  int
	text   []byte
	isFull bool
}

func (t *limitedText) Write(b []byte) (int, error) {
	n := min(len(b), t.limit-len(t.text))
	t.text = append(t.text, b[:n]...)
	if n < len(b) {
		t.isFull = true
		return n, errors.New("the answer is full")
	}
	return n, nil
}

func (t *limitedText) String() string { return string(t.text) }

// wholeRows returns the beginning of a CSV without its last, incomplete row, unless that is the
// first one after the header.
func wholeRows(csv string) string {
	lines, end, isQuoted := 0, 0, false
	for i := range len(csv) {
		isQuoted = isQuoted != (csv[i] == '"')
		if csv[i] == '\n' && !isQuoted {
			lines, end = lines+1, i+1
		}
	}
	if lines < 2 {
		return strings.ToValidUTF8(csv, "") + "…\n"
	}
	return csv[:end]
}

// limitAnswers cuts all that a tool returns, such as a list of tables or an error.
func (m mcpServer) limitAnswers(next mcp.MethodHandler) mcp.MethodHandler {
	most := m.answerLimit + noteBytes
	return func(ctx context.Context, method string, request mcp.Request) (mcp.Result, error) {
		result, err := next(ctx, method, request)
		if r, ok := result.(*mcp.CallToolResult); ok && r != nil {
			for _, content := range r.Content {
				if c, ok := content.(*mcp.TextContent); ok && len(c.Text) > most {
					c.Text = strings.ToValidUTF8(c.Text[:most], "") + "\n… and more, which is too long\n"
				}
			}
		}
		return result, err
	}
}
