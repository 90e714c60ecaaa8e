//go:build unix

package chaos

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
)

// replaceApart replaces a table by a part of its rows while a node that is cut off inserts others.
// These must be recovered, each once, and those that the replacement left out must not return.
func replaceApart(c *chaos) {
	if !c.agree() {
		return
	}
	if _, err := c.ask(c.nodes[0], "CREATE TABLE parted (x INT)"); err != nil {
		c.wrong("CREATE TABLE parted: %v", err)
		return
	}
	picked := c.pick(2)
	away, replacer := picked[0], picked[1]
	acknowledged := map[int]bool{} // false if the outcome is not known
	insert := func(count int) {
		for range count {
			x := len(acknowledged)
			_, err := c.ask(away, fmt.Sprintf("INSERT INTO parted VALUES (%d)", x))
			acknowledged[x] = err == nil
		}
	}
	const before = 21 // so that some are compacted with later ones
	insert(before)
	c.apart(true)
	c.begin("a table is replaced while a node is cut off", away)
	c.lose(picked[:1], true)
	var err error
	for begun := time.Now(); time.Since(begun) < healing; {
		if _, err = c.ask(replacer, "CREATE OR REPLACE TABLE parted AS FROM parted WHERE x > 0"); err == nil {
			break
		}
	}
	insert(20)
	c.heal()
	for begun := time.Now(); err == nil; time.Sleep(200 * time.Millisecond) {
		wrong := c.partedRows(acknowledged)
		if wrong == nil {
			break
		}
		if time.Since(begun) > healing {
			err = wrong
		}
	}
	for _, table := range []string{"parted", `"parted@recovered"`} {
		if err == nil {
			_, err = c.ask(replacer, "DROP TABLE IF EXISTS "+table)
		}
	}
	if err != nil {
		c.wrong("parted: %v", err)
	}
}

// partedRows returns an error unless all nodes have each acknowledged row but the first, and none
// twice.
func (c *chaos) partedRows(acknowledged map[int]bool) error {
	answer, err := c.askAll(`SELECT x FROM parted UNION ALL SELECT x FROM "parted@recovered" ORDER BY x`)
	if err == nil && answer == noTable {
		err = engine.ErrNoTable
	}
	if err = errors.Join(err, c.strangers()); err != nil {
		return err
	}
	rows := strings.Fields(answer)
	for x, sure := range acknowledged {
		if has := slices.Contains(rows, strconv.Itoa(x)); x == 0 && has || x > 0 && sure && !has {
			return fmt.Errorf("row %d is lost or back: %v", x, rows)
		}
	}
	if len(slices.Compact(slices.Clone(rows))) < len(rows) {
		return fmt.Errorf("rows are there twice: %v", rows)
	}
	return nil
}
