package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
)

// errNotRead means that the node has stopped reading an upload. Its answer says why.
var errNotRead = errors.New("the node reads no more")

// restore reads a backup, and sends the node those of its objects that st names.
func (c *Client) restore(ctx context.Context, st *syntax.RestoreBackup, q query) (*statement.Result, error) {
	text := string(q.Text)
	from, err := q.session.OpenBackup(ctx, st, func() ([]string, error) { return c.storedNames(ctx) })
	if err != nil {
		return nil, atPlace(ctx, text, st.Place, err)
	}
	defer from.Close()
	q.BackupRoles = []byte(from.Roles)
	put, err := c.conn.Put(ctx, nameRestore+q.suffix, cluster.Encode(q), passProgress(ctx))
	if err != nil {
		return nil, c.refine(ctx, err, text)
	}
	defer put.Abort()
	err = from.Send(ctx, func(b []byte) error {
		for part := range slices.Chunk(b, sendBytes) {
			if put.Block(part, nil) != nil {
				return errNotRead
			}
		}
		return nil
	})
	if err != nil && err != errNotRead {
		_, _ = put.Finish() // Finish fails for the missing files, after the node has removed the others
		return nil, atPlace(ctx, text, st.Place, err)
	}
	r, err := c.finishUpload(ctx, put, text)
	if errors.Is(err, wire.ErrNoHandler) {
		return nil, fmt.Errorf("the node is too old for RESTORE: upgrade all nodes first: %w", wire.ErrNoHandler)
	} else if err == nil {
		r.Warnings = append(r.Warnings, from.Skipped...)
	}
	return r, err
}

// storedNames returns those of the node's objects.
func (c *Client) storedNames(ctx context.Context) (all []string, _ error) {
	objects, err := c.separateTables(ctx)
	if err != nil {
		return nil, err
	}
	for _, o := range objects.List() {
		all = append(all, o.Name)
	}
	return all, nil
}

// restore runs a RESTORE of the backup that a client sends.
func (s *service) restore(
	ctx context.Context, request []byte, in *wire.Receiver, back func([]byte) error,
) (_ []byte, err error) {
	c := s.conn(ctx)
	ctx, end, err := c.Admit(ctx, len(request))
	if err != nil {
		return nil, c.LogFailure("", err)
	}
	defer func() { end(err) }()
	q, st, params, release, err := parse(ctx, &c.Session, request)
	defer release()
	if err != nil {
		return nil, err
	}
	if _, ok := st.(*syntax.RestoreBackup); !ok {
		return nil, errors.New("only RESTORE can have a backup, not " + st.Properties().Kind)
	}
	if q.Progress {
		var stop func()
		ctx, stop = sendProgress(ctx, back)
		defer stop()
	}
	client := *c.Client
	client.Backup = func(ctx context.Context) io.Reader { return s.file(ctx, in) }
	client.BackupRoles = string(q.BackupRoles)
	c.Client = &client
	r, err := c.Run(ctx, st, string(q.Text), params)
	if err != nil {
		return nil, err
	}
	return cluster.Encode(outcomeOf(r)), r.Close()
}
