package main

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

func TestModelsQueryTables(t *testing.T) {
	t.Parallel()
	for _, dialect := range []string{"standard", "duckdb"} {
		t.Run(dialect, func(t *testing.T) { queryAsModel(t, dialect) })
	}
}

func queryAsModel(t *testing.T, dialect string) {
	file := filepath.Join(t.TempDir(), "prices.csv")
	write(t, file, "item,price\npen,1.5\nink,\n")
	fromClient, toServer := io.Pipe()
	fromServer, toClient := io.Pipe()
	c := newMCPCommand(openEngine)
	args, limit := []string{"--dialect", dialect, file}, byteSize(defaultAnswerLimit)
	if dialect == "duckdb" {
		args, limit = append(args, "--answer-limit", "1MB"), byteSize(1_000_000)
	}
	c.SetArgs(args)
	c.SetIn(fromClient)
	c.SetOut(toClient)
	c.SetErr(t.Output())
	ended := make(chan error, 1)
	go func() { ended <- c.Execute() }()
	client := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil)
	s, err := client.Connect(t.Context(), &mcp.IOTransport{Reader: fromServer, Writer: toServer}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		tool   string
		args   map[string]any
		want   string // a part
		failed bool
	}{
		{"tables", nil, "prices (2 rows): item STRING, price FLOAT\n", false},
		{"query", map[string]any{"sql": "SELECT item, price FROM prices"}, "item,price\npen,1.5\nink,\n", false},
		{"query", map[string]any{"sql": "SELECT item FROM prices", "rows": 1}, "item\npen\n… and more rows: only the first 1 are shown\n", false},
		{"query", map[string]any{"sql": "SELECT x FROM prices"}, "       ^\nthe columns are item, price", true},
		{"query", map[string]any{"sql": "DROP TABLE prices"}, "DROP TABLE is not allowed here", true},
		{"query", map[string]any{"sql": "WITH x AS (SELECT 1) DELETE FROM prices RETURNING *"}, "DELETE is not allowed here", true},
		{"query", map[string]any{"sql": "COPY prices TO 'x.csv'"}, "COPY is not allowed here", true},
		{"query", map[string]any{"sql": "SELECT * FROM '" + file + "'"}, "can only read tables, and no files", true},
		{"query", map[string]any{"sql": "SELECT COUNT(*) AS n FROM prices"}, "n\n2\n", false},
		{"query", map[string]any{"sql": "SELECT REPEAT('<', 9000000) AS s"}, "<<…\n… and more: an answer has at most " + limit, false},
		{"query", map[string]any{"sql": "SELECT CONCAT(REPEAT(CHR(10), 300000), 'z') FROM range(99)"}, "z\"\n… and more:", false},
		{"query", map[string]any{"sql": "SELECT ERROR(REPEAT('<', 9000000))"}, "<<", true},
		{"query", map[string]any{"sql": "SHOW dialect"}, dialect, false},
	} {
		r, err := s.CallTool(t.Context(), &mcp.CallToolParams{Name: c.tool, Arguments: c.args})
		if err != nil {
			t.Fatal(err)
		}
		if text := r.Content[0].(*mcp.TextContent).Text; !strings.Contains(text, c.want) || r.IsError != c.failed {
			t.Errorf("%s %v: error %v, %q", c.tool, c.args, r.IsError, text[max(0, len(text)-500):])
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
