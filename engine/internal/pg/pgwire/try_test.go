package pgwire_test

import "testing"

func TestTryMakesABadIntervalNull(t *testing.T) {
	c := newNode(t).login(t)
	const from = " FROM (VALUES ('xy'), ('1 day')) t(s)"
	c.query("SELECT count(TRY(s::interval))"+from, "[1], SELECT 1, I")
	c.query("SELECT count(s::interval)"+from, "ERROR 22007, I")
}
