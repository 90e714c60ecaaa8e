//go:build unix

package chaos

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"
)

// ledger is what the test knows of the table of that name, which all clients change at the same
// time. A client inserts rows (id, 0), counts their v up, and deletes them.
type ledger struct {
	mu   sync.Mutex
	rows []*ledgerRow // by id
}

// ledgerRow is a row of the ledger. Only the client that has inserted it changes it, and not after
// a statement whose outcome is unknown.
type ledgerRow struct {
	id       int
	v, maybe int // its value or absent, before and after such a statement; else they are equal
}

const absent = -1

// changeLedger runs a random statement on a client's rows, and returns those that it may change
// next.
func (c *chaos) changeLedger(n *node, r *rand.Rand, own []*ledgerRow) []*ledgerRow {
	var row *ledgerRow
	var text string
	if len(own) < 5 || r.IntN(2) == 0 {
		c.ledger.mu.Lock()
		row = &ledgerRow{id: len(c.ledger.rows), v: absent}
		c.ledger.rows = append(c.ledger.rows, row)
		c.ledger.mu.Unlock()
		text = fmt.Sprintf("INSERT INTO ledger VALUES (%d, 0)", row.id)
	} else {
		i := r.IntN(len(own))
		row, own[i] = own[i], own[0]
		own = own[1:]
		row.maybe, text = row.v+1, fmt.Sprintf("UPDATE ledger SET v = v + 1 WHERE id = %d", row.id)
		if r.IntN(2) == 0 {
			row.maybe, text = absent, fmt.Sprintf("DELETE FROM ledger WHERE id = %d", row.id)
		}
	}
	begun := time.Now()
	changes := row.v != absent
	if changes {
		text += " RETURNING id"
	}
	answer, err := c.ask(n, text)
	c.ended(n, text, true, begun, err)
	if err == nil && changes && answer == "" { // the row is late, and counts as inserted afterwards
		row.maybe = row.v
		if !c.parted.Load() {
			c.wrong("%s at %s finds no row", text, n.name)
		}
	} else if err == nil {
		row.v = row.maybe
	} else if refused(err) {
		row.maybe = row.v
	}
	if row.v == row.maybe && row.v != absent {
		own = append(own, row)
	}
	return own
}

// refused reports whether an error promises that the statement has changed nothing.
func refused(err error) bool {
	text := err.Error()
	return !strings.Contains(text, "unknown") && (strings.Contains(text, "conflict") || strings.Contains(text, "no majority"))
}

// checkLedger returns an error if a row is lost, there twice, or not as its last statement has left
// it. No client may run.
func (c *chaos) checkLedger() error {
	answer, err := c.askAll("SELECT id, v FROM ledger ORDER BY id")
	if err != nil {
		return err
	}
	found := map[int]int{}
	for line := range strings.Lines(answer) {
		var id, v int
		if _, err := fmt.Sscan(line, &id, &v); err != nil {
			return err
		}
		if _, twice := found[id]; twice {
			return fmt.Errorf("row %d of the ledger is there twice", id)
		}
		found[id] = v
	}
	for _, row := range c.ledger.rows {
		v, there := found[row.id]
		if !there {
			v = absent
		}
		if v != row.v && v != row.maybe {
			return fmt.Errorf("row %d of the ledger has the value %d in place of %d or %d (%d: there is none)", row.id, v, row.v, row.maybe, absent)
		}
	}
	return nil
}
