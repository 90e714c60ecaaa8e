package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/spf13/cobra"

	"github.com/eau2db/eau2/engine"
)

// newMCPCommand returns the command that offers tables to language models.
func newMCPCommand(open opener) *cobra.Command {
	var o options
	c := &cobra.Command{
		Use:   "mcp [FILE ...]",
		Short: "Offer tables to language models",
		Long: `eau2sh mcp speaks the Model Context Protocol on standard input and output. Programs with a language model start it
themselves. The model can list the tables and query them. It can change nothing, and reads no other files.`,
		Example: `  eau2sh mcp --dialect duckdb sales.csv
  eau2sh mcp --dir tables
  {"mcpServers": {"sales": {"command": "eau2sh", "args": ["mcp", "--dialect", "duckdb", "/data/sales.csv"]}}}`,
		RunE: func(c *cobra.Command, args []string) error {
			o.files = args
			if len(args)+len(o.loads) == 0 {
				o.engine.ReadOnly = o.engine.Dir != ""
			}
			if err := o.check(); err != nil {
				return err
			}
			env := systemEnvironment()
			env.stdin, env.stdout, env.stderr = c.InOrStdin(), c.OutOrStdout(), c.ErrOrStderr()
			if err := o.serveMCP(env, open); err != nil {
				return commandError{err}
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&o.engine.Dir, "dir", "", "offer the tables in `DIR`, even while another process has it open")
	f.StringArrayVar(&o.loads, "load", nil, "load a table: `NAME=FILE[:column,column,…]`")
	o.attach.flag(f)
	f.Var(sizeFlag{&o.engine.Memory}, "memory", "`SIZE` for queries, and for tables in memory")
	tempFlags(f, &o.engine)
	f.DurationVar(&o.timeout, "timeout", time.Minute, "end a query after `TIME`")
	f.Var(sizeFlag{&o.answerLimit}, "answer-limit", "cut an answer at `SIZE` (default 2MB)")
	dialectFlag(c, &o.engine.Dialect)
	o.node.flags(f)
	return c
}

// serveMCP serves the tables of o until the client disconnects.
func (o *options) serveMCP(env environment, open opener) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := o.node.readPassword(env); err != nil {
		return err
	}
	if o.node.addr != "" {
		open = o.node.open
	}
	var loads []load
	for _, arg := range o.loads {
		l, err := parseLoad(arg)
		if err != nil {
			return err
		}
		loads = append(loads, l)
	}
	s, err := open(ctx, o.engine)
	if err != nil {
		return err
	}
	defer s.Close()
	if err := attachAll(ctx, o.attach, s.Query); err != nil {
		return err
	}
	quiet := env
	quiet.stdout = env.stderr // standard output is for the protocol
	sh := newShell(quiet, s, settings{header: true})
	defer sh.close()
	if err := sh.loadAll(ctx, append(loads, loadFiles(o.files, loads)...)); err != nil {
		return reportedError{err}
	}
	m := mcpServer{session: s, timeout: o.timeout, dialect: cmp.Or(o.engine.Dialect, defaultDialect)}
	m.answerLimit = int(cmp.Or(o.answerLimit, defaultAnswerLimit))
	err = m.server().Run(ctx, &mcp.IOTransport{Reader: io.NopCloser(env.stdin), Writer: nopCloser{env.stdout}})
	if errors.Is(err, io.EOF) || ctx.Err() != nil {
		return nil
	}
	return err
}

type nopCloser struct{ io.Writer }

func (nopCloser) Close() error { return nil }

// mcpServer handles the requests of MCP clients.
type mcpServer struct {
	session
	timeout time.Duration // the time limit of each query
	dialect string

	answerLimit int // bytes
}

func (m mcpServer) server() *mcp.Server {
	s := mcp.NewServer(&mcp.Implementation{Name: "eau2", Version: versionText()}, &mcp.ServerOptions{
		Instructions: "Tables for SQL in the dialect " + m.dialect + ". Call tables first, then query. " +
			"A missing value is NULL. Write a date as DATE '2024-01-05'. SHOW FUNCTIONS LIKE '%date%' finds functions. " +
			"Aggregate in SQL instead of reading many rows.",
	})
	s.AddReceivingMiddleware(m.limitAnswers)
	reads := &mcp.ToolAnnotations{ReadOnlyHint: true}
	mcp.AddTool(s, &mcp.Tool{Name: "tables", Annotations: reads, Description: "List the tables with their columns, types and numbers of rows."}, m.tables)
	mcp.AddTool(s, &mcp.Tool{
		Name: "query", Annotations: reads,
		Description: "Run one SELECT, DESCRIBE, SHOW or EXPLAIN. The result is CSV with a header.",
	}, m.query)
	return s
}

func (m mcpServer) tables(ctx context.Context, _ *mcp.CallToolRequest, _ struct{}) (*mcp.CallToolResult, any, error) {
	tables, err := m.Tables(ctx)
	if err != nil {
		return nil, nil, err
	}
	var b strings.Builder
	for _, t := range tables {
		size := fmt.Sprint(t.Rows, " rows")
		if t.View != "" {
			size = "view"
		} else if t.Rows < 0 {
			size = cmp.Or(t.Problem, "attached, or not granted")
		}
		fmt.Fprintf(&b, "%s (%s):", quoteTable(t.Name), size)
		for i, c := range t.Columns {
			if i > 0 {
				b.WriteByte(',')
			}
			fmt.Fprintf(&b, " %s %s", quoteName(c.Name), c.Type)
		}
		b.WriteByte('\n')
	}
	return says(b.String()), nil, nil
}

// queryArgs has the arguments of the query tool.
type queryArgs struct {
	SQL  string `json:"sql" jsonschema:"the statement"`
	Rows int64  `json:"rows,omitempty" jsonschema:"the most rows to return; 100 if missing"`
}

func (m mcpServer) query(ctx context.Context, _ *mcp.CallToolRequest, q queryArgs) (*mcp.CallToolResult, any, error) {
	ctx, cancel := context.WithTimeoutCause(engine.ReadOnly(ctx), m.timeout, fmt.Errorf("%w after %v", errTimedOut, m.timeout))
	defer cancel()
	rows, err := m.Query(ctx, q.SQL)
	if e := (*engine.Error)(nil); errors.As(err, &e) {
		return nil, nil, errors.New(e.Detail()) // Detail adds the position and the hint
	}
	if err != nil {
		return nil, nil, err
	}
	defer rows.Close()
	if q.Rows <= 0 {
		q.Rows = 100
	}
	csv := limitedText{limit: m.answerLimit}
	_, err = rows.Write(&csv, engine.WriteOptions{MaxRows: q.Rows})
	var b strings.Builder
	switch {
	case csv.isFull:
		b.WriteString(wholeRows(csv.String()))
		fmt.Fprintf(&b, "… and more: an answer has at most %s, so select fewer rows, or the LEFT of long values\n",
			byteSize(int64(m.answerLimit)))
	case err != nil:
		return nil, nil, err
	case rows.Next():
		fmt.Fprintf(&b, "%s… and more rows: only the first %d are shown\n", csv.String(), q.Rows)
	case rows.Err() != nil:
		return nil, nil, rows.Err()
	default:
		b.WriteString(csv.String())
	}
	for _, w := range rows.Warnings() {
		fmt.Fprintf(&b, "warning: %s\n", w)
	}
	return says(b.String()), nil, nil
}

func says(text string) *mcp.CallToolResult {
	return &mcp.CallToolResult{Content: []mcp.Content{&mcp.TextContent{Text: text}}}
}
