package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"
)

//go:embed clickhouse.js
var clickHouseScript string

// A clickHouse runs jobs as a worker does, in a process of Node.js with npm's package chdb.
type clickHouse struct {
	child   *exec.Cmd
	input   io.WriteCloser
	samples *json.Decoder
}

func hasClickHouse(ctx context.Context) bool {
	return exec.CommandContext(ctx, "node", "-e", "require.resolve('chdb')").Run() == nil
}

func startClickHouse(ctx context.Context, dir string) (*clickHouse, error) {
	child := exec.CommandContext(ctx, "node", "-e", clickHouseScript, dir)
	child.Stderr = os.Stderr
	in, errIn := child.StdinPipe()
	out, errOut := child.StdoutPipe()
	if err := errors.Join(errIn, errOut, child.Start()); err != nil {
		return nil, err
	}
	return &clickHouse{child, in, json.NewDecoder(out)}, nil
}

// run runs a job, including the parts of its SQL that follow "-- clickhouse:".
func (c *clickHouse) run(_ context.Context, j job) (s sample, err error) {
	j.SQL = slices.Clone(j.SQL)
	for i, text := range j.SQL {
		j.SQL[i] = strings.ReplaceAll(text, "-- clickhouse:", "")
	}
	var reply struct {
		Took, CPU time.Duration
		Error     string
		Meta      []struct{ Type string }
		Data      [][]string
	}
	if err := errors.Join(json.NewEncoder(c.input).Encode(j), c.samples.Decode(&reply)); err != nil {
		return s, fmt.Errorf("the process of ClickHouse: %w", err)
	}
	if reply.Error != "" {
		return s, fmt.Errorf("in ClickHouse: %s", reply.Error)
	}
	s = sample{Took: reply.Took, CPU: reply.CPU, Answer: &answer{}}
	if len(reply.Data) > 0 {
		s.Answer.Sums = make([]columnSum, len(reply.Meta))
	}
	row := make([]any, len(reply.Meta))
	for _, texts := range reply.Data {
		for i, text := range texts {
			if row[i], err = clickHouseValue(reply.Meta[i].Type, text); err != nil {
				return s, err
			}
		}
		s.Answer.add(row)
	}
	return s, nil
}

// clickHouseValue parses a value, which is not NULL, as one of the types of system.Rows.
func clickHouseValue(typeName, text string) (any, error) {
	switch {
	case strings.Contains(typeName, "Int"):
		return strconv.ParseInt(text, 10, 64)
	case strings.Contains(typeName, "Float"):
		return strconv.ParseFloat(text, 64)
	case strings.Contains(typeName, "Date"):
		return instantText(text), nil
	}
	return text, nil
}

func (c *clickHouse) Close() error { return errors.Join(c.input.Close(), c.child.Wait()) }
