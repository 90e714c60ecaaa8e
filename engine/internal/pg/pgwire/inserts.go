package pgwire

import (
	"context"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
)

// insert is a run of an INSERT that waits.
type insert struct {
	*portal
	answer int // the answer's place in stream.out
}

// answerBytes is the room in the buffer for the other answers to the messages of an insert.
const answerBytes = 64

// queue makes an INSERT wait.
func (c *conn) queue(p *portal) error {
	if err := c.Memory.Grow(p.held, "a batch of INSERTs"); err != nil {
		return err
	}
	p.ran, c.inserts = true, append(c.inserts, insert{p, len(c.out)})
	if c.insertBytes += p.held; c.insertBytes > c.Memory.Limit()/8 {
		return c.settle(false)
	}
	return nil
}

// settleBefore runs the waiting INSERTs, unless the next statement is the same.
func (c *conn) settleBefore(script string) error {
	if c.inserts == nil || script == c.inserts[0].script {
		return nil
	}
	return c.settle(false)
}

// settle runs the waiting INSERTs. last means that they end the batch.
func (c *conn) settle(last bool) error {
	if c.inserts == nil {
		return nil
	}
	all, first := c.inserts, c.inserts[0]
	c.at = first.place
	return c.admit(0, func(ctx context.Context) error {
		st, release, err := c.Parse(ctx, first.Text, first.args)
		defer release()
		if err == nil && !last && !c.Tx.Open() {
			err = c.begin()
		}
		if err != nil {
			return err
		}
		rest := all
		if len(all) > 1 {
			st = &statement.Repeated{First: st, Next: func() ([]syntax.Arg, error) {
				if rest = rest[1:]; len(rest) == 0 {
					return nil, nil
				}
				return rest[0].args, nil
			}}
		}
		r, err := c.Run(ctx, st, first.Text, first.args)
		if err != nil {
			return err
		} else if !c.Tx.Open() {
			c.committed += len(all)
		}
		others, tag := slices.Clone(c.out), fmt.Sprint("INSERT 0 ", r.Affected/int64(len(all)))
		c.dropInserts()
		c.warn(r.Warnings)
		all = append(all, insert{answer: len(others)})
		for i, next := range all[1:] {
			c.complete(tag)
			c.out = append(c.out, others[all[i].answer:next.answer]...)
		}
		return r.Close()
	})
}

// dropInserts forgets the waiting INSERTs, and the answers since the first of them.
func (c *conn) dropInserts() {
	if c.inserts != nil {
		c.Memory.Shrink(c.insertBytes)
		c.out, c.inserts, c.insertBytes = c.out[:c.inserts[0].answer], nil, 0
	}
}
