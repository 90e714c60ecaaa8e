package app

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/names"
)

// frameValue is a stored DataFrame. Its rows are a table that belongs to its key.
type frameValue struct {
	isOrdered bool
	table     string
}

// framePrefix begins the names of these tables.
const framePrefix = "app_frame_"

// catalogueTime is how long the entry of a new table may take to reach a node.
const catalogueTime = 10 * time.Second

func decodeFrame(body []byte) (frameValue, error) {
	if len(body) == 0 || body[0] > 1 || !bytes.HasPrefix(body[1:], []byte(framePrefix)) {
		return frameValue{}, fmt.Errorf("%w: a DataFrame without its table", cluster.ErrCorrupt)
	}
	return frameValue{body[0] == 1, string(body[1:])}, nil
}

// frameAt returns the DataFrame of a key. It is zero for another value, and for none.
func (s *Store) frameAt(ctx context.Context, k Key) (frameValue, error) {
	b, err := s.get(ctx, k, s.run.getFrame)
	if err != nil && !errors.Is(err, ErrNoValue) {
		return frameValue{}, err
	}
	return frameIn(b)
}

// frameIn returns the DataFrame in a stored value. It is zero for another value.
func frameIn(b []byte) (frameValue, error) {
	if body, ok := bytes.CutPrefix(b, head(storedFrame)); ok {
		return decodeFrame(body)
	}
	return frameValue{}, nil
}

// getFrame is a getter that may return no bytes for a value that is no DataFrame. Such a value may
// be large, so its home does not send it.
func (r *run) getFrame(values cluster.Store, ctx context.Context, k Key) ([]byte, error) {
	b, err := r.fetch(ctx, r.indexOf(k.Home), runRequest{Ask: askFrame, Key: k})
	if err != nil && !errors.Is(err, ErrNoValue) { // a replica may have the value
		return values.Get(ctx, k)
	}
	return b, err
}

// sendFrame answers getFrame.
func (r *run) sendFrame(ctx context.Context, k Key, out func([]byte) error) error {
	b, err := r.node.Store().Get(ctx, k)
	if err == nil && bytes.HasPrefix(b, head(storedFrame)) {
		return out(b)
	}
	return err
}

// putFrame stores the table before the key, so whoever gets the key finds all rows.
func (s *Store) putFrame(ctx context.Context, k Key, d *engine.DataFrame) error {
	if _, err := s.frameAt(ctx, k); err != nil { // no rows are computed for a key that cannot be used
		return err
	}
	s.dropOrphans(ctx, k)
	own, err := s.saveFrame(ctx, k, d)
	if err != nil {
		return err
	}
	b, _ := encodeStored(own) // only slices can fail
	if err = s.put(ctx, k, b); err == nil {
		return nil
	}
	// A put that fails may have stored the key, and then the table must stay.
	asking, cancel := context.WithTimeout(context.WithoutCancel(ctx), lostTime)
	defer cancel()
	old, unknown := s.frameAt(asking, k)
	isTaken := errors.Is(err, ErrValueExists)
	if unknown != nil && !isTaken || old.table == own.table {
		return err
	}
	if isTaken && old.table != "" {
		if same, failed := s.sameFrames(ctx, old, own); same || failed != nil {
			err = failed
		}
	}
	return errors.Join(err, s.dropFrame(ctx, own))
}

// saveFrame stores the rows of d in a new table.
func (s *Store) saveFrame(ctx context.Context, k Key, d *engine.DataFrame) (v frameValue, _ error) {
	e := s.run.engine
	code := statement.Inside.Arg(d).(*syntax.GoCode)
	argument := code.Value.(statement.FrameArgument)
	argument.IsStored = true
	argument.IsOrdered = &v.isOrdered
	code.Value = argument
	if owner, _ := argument.Last.Owner().(*engine.Engine); owner != e {
		return v, errors.New("the DataFrame must be one of Node.Engine, and not of a session or a transaction")
	}
	v.table = s.newTableName(k)
	_, err := e.Exec(ctx, "CREATE TABLE "+frame.TableName(names.Absolute(v.table))+" AS FROM $1", code)
	return v, err
}

// awaitTable waits until this node knows the table of v. The error is engine.ErrNoTable if somebody
// has dropped it.
func (s *Store) awaitTable(ctx context.Context, v frameValue) error {
	waiting, cancel := context.WithTimeout(ctx, catalogueTime)
	defer cancel()
	_, err := s.run.engine.WaitTable(waiting, v.table)
	if err != nil && waiting.Err() != nil && ctx.Err() == nil {
		return fmt.Errorf("its rows were in %s: %w", v.table, engine.ErrNoTable)
	}
	return err
}

// openFrame returns v as a DataFrame of this node.
func (s *Store) openFrame(ctx context.Context, v frameValue) (*engine.DataFrame, error) {
	if err := s.awaitTable(ctx, v); err != nil {
		return nil, err
	}
	e, name := s.run.engine, names.Absolute(v.table)
	if v.isOrdered {
		return statement.Inside.Frame(frame.SortedTable(e, name)).(*engine.DataFrame), nil
	}
	return engine.FromTable(e, name), nil
}

// sameFrames reports whether two DataFrames have the same columns, and the same rows. Their
// order counts only if one is sorted: that of a GROUP BY differs from run to run.
func (s *Store) sameFrames(ctx context.Context, a, b frameValue) (bool, error) {
	inOrder := a.isOrdered || b.isOrdered
	x, err := s.digestOf(ctx, a, inOrder)
	if err != nil {
		return false, err
	}
	y, err := s.digestOf(ctx, b, inOrder)
	return bytes.Equal(x, y), err
}

func (s *Store) digestOf(ctx context.Context, v frameValue, inOrder bool) ([]byte, error) {
	d, err := s.openFrame(ctx, v)
	if err != nil {
		return nil, err
	}
	rows, err := d.Collect(ctx)
	if err != nil {
		return nil, err
	}
	digest := sha256.New()
	for i, c := range rows.Columns() {
		fmt.Fprintf(digest, "%q%q", c.Name, rows.LogicalType(i))
	}
	var b []byte
	var sum, term big.Int // a sum of the digests of the rows does not depend on their order
	for row := range rows.All() {
		b = b[:0]
		for _, value := range row {
			b = codec.AppendText(codec.AppendFlag(b, value.Valid), value.String())
		}
		if inOrder {
			digest.Write(b)
		} else {
			ofRow := sha256.Sum256(b)
			sum.Add(&sum, term.SetBytes(ofRow[:]))
		}
	}
	digest.Write(sum.Bytes())
	return digest.Sum(nil), rows.Close()
}

// dropFrame removes the rows of v, which no key names. So it goes on even if ctx has ended.
func (s *Store) dropFrame(ctx context.Context, v frameValue) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*catalogueTime)
	defer cancel()
	err := s.awaitTable(ctx, v)
	if err == nil {
		err = s.run.dropTable(ctx, v.table)
	}
	if errors.Is(err, engine.ErrNoTable) {
		return nil
	}
	return err
}
