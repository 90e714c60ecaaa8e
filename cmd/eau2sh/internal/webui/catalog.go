package webui

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

type nothing struct{}

// session returns what the page needs once.
func (s *Server) session(context.Context, nothing) (any, error) {
	return map[string]any{"title": s.o.Title, "cluster": s.o.Cluster, "keywords": s.o.Shell.Keywords(),
		"warnings": append([]string{}, s.o.Warnings...)}, nil
}

func (s *Server) history(context.Context, nothing) (any, error) {
	return append([]string{}, s.o.Shell.History()...), nil
}

// table describes a table or view.
type table struct {
	Name    string   `json:"name"`
	SQL     string   `json:"sql"`
	View    bool     `json:"view"`
	Rows    int64    `json:"rows"`
	Columns []string `json:"columns"` // column names, for searching
	Problem string   `json:"problem"`
	Label   string   `json:"label"` // the name as people write it
}

// tables lists the tables, with the dialect and whether a transaction is open.
func (s *Server) tables(ctx context.Context, _ nothing) (any, error) {
	infos, err := s.o.Conn.Tables(ctx)
	if err != nil && !s.o.Conn.InTransaction() { // an aborted transaction may refuse everything
		return nil, err
	}
	tables := make([]table, len(infos))
	for i, t := range infos {
		tables[i] = table{t.Name, s.o.Shell.QuoteName(t.Name), t.View != "", t.Rows,
			make([]string, len(t.Columns)), objstore.Redact(t.Problem), names.Show(t.Name)}
		for c := range t.Columns {
			tables[i].Columns[c] = t.Columns[c].Name
		}
	}
	s.mu.Lock()
	dialect := cmp.Or(s.dialect, "standard")
	s.mu.Unlock()
	return map[string]any{"tables": tables, "transaction": s.o.Conn.InTransaction(), "dialect": dialect}, nil
}

// countTime is how long counting the rows of a view may take. That is enough for Parquet files.
const countTime = 100 * time.Millisecond

// columns returns the columns of a table with their logical types, and the rows of a view if they
// are quick to count.
func (s *Server) columns(ctx context.Context, in struct {
	Table string
	Count bool
}) (any, error) {
	out, query := map[string]any{}, "SELECT * FROM "+sqltext.QuoteName(names.Absolute(in.Table))+" LIMIT 0"
	if s.o.Conn.InTransaction() { // a refusal within it may abort it
		if err := s.o.DB.QueryRow(ctx, query).Scan(); errors.Is(err, access.ErrDenied) {
			return nil, err
		}
	}
	err := s.run(ctx, query, func(rows *engine.Rows) error {
		out["columns"] = columnsOf(rows)
		return nil
	})
	if err == nil && in.Count {
		ctx, cancel := context.WithTimeout(ctx, countTime)
		defer cancel()
		var n int64
		if s.o.DB.QueryRow(ctx, "SELECT COUNT(*) FROM "+sqltext.QuoteName(names.Absolute(in.Table))).Scan(&n) == nil {
			out["rows"] = n
		}
	}
	return out, err
}

// maxCandidates is the number of completions that the page gets.
const maxCandidates = 50

// complete returns the completions at the cursor, and the length of the word that they replace.
func (s *Server) complete(_ context.Context, in struct{ Before, After string }) (any, error) {
	word, candidates := s.o.Shell.Complete(in.Before, in.After)
	candidates = append([]Candidate{}, candidates[:min(len(candidates), maxCandidates)]...)
	return map[string]any{"typed": utf16Length(word), "candidates": candidates}, nil
}

// clusterTime is how long a node may take to answer.
const clusterTime = 5 * time.Second

// cluster returns the nodes, replicas and running statements, each as objects of strings.
func (s *Server) cluster(ctx context.Context, _ nothing) (any, error) {
	ctx, cancel := context.WithTimeout(ctx, clusterTime)
	defer cancel()
	out := map[string]any{}
	var notes []string
	for _, name := range []string{"NODES", "REPLICAS", "QUERIES"} {
		rows, err := s.o.DB.Query(ctx, "SHOW "+name)
		if errors.Is(err, access.ErrDenied) { // an ordinary user sees the rest
			out[strings.ToLower(name)], notes = []any{}, append(notes, err.Error())
			continue
		} else if err != nil {
			return nil, err
		}
		list := []map[string]string{}
		for values := range rows.All() {
			row := map[string]string{}
			for i, c := range rows.Columns() {
				if values[i].Valid {
					row[c.Name] = values[i].String()
				}
			}
			if row["statement"] != "SHOW QUERIES" {
				list = append(list, row)
			}
		}
		if err := rows.Close(); err != nil {
			return nil, err
		}
		out[strings.ToLower(name)], notes = list, append(notes, warnings(rows)...)
	}
	out["warnings"] = append([]string{}, slices.Compact(notes)...)
	return out, nil
}

// kill ends a statement of any client.
func (s *Server) kill(ctx context.Context, in struct{ ID string }) (any, error) {
	if in.ID == "" || strings.Trim(in.ID, "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
		return nil, statusError{http.StatusBadRequest, fmt.Sprintf("%q is not the id of a statement", in.ID)}
	}
	_, err := s.o.DB.Exec(ctx, "KILL "+in.ID)
	return nothing{}, err
}
