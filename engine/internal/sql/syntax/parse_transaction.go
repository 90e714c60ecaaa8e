package syntax

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/sqlstate"
)

// Transaction is a statement that begins or ends a transaction, or a part of one.
type Transaction struct {
	Op        string // one of the constants below
	Savepoint Ref
	ReadOnly  *bool  // nil if the statement says neither READ ONLY nor READ WRITE
	Isolation string // the level in lower case, such as "read committed", or ""
}

// The operations of a Transaction, which are their first words.
const (
	Begin          = "BEGIN"
	SetTransaction = "SET TRANSACTION"
	Commit         = "COMMIT"
	Rollback       = "ROLLBACK"
	Savepoint      = "SAVEPOINT"
	Release        = "RELEASE"
	RollbackTo     = "ROLLBACK TO"
)

// Properties implements Statement. Untrusted SQL may not run it, because it could end the
// transaction of its program, or leave one open.
func (s *Transaction) Properties() Properties { return Properties{Kind: s.Op, Access: NoWrites} }

const (
	beginUsage     = "BEGIN [ISOLATION LEVEL …] [READ ONLY]"
	savepointUsage = "SAVEPOINT name, RELEASE [SAVEPOINT] name or ROLLBACK TO [SAVEPOINT] name"
	maxSavepoint   = 1000 // bytes of a name
)

// transaction reads the rest of a Transaction after its first word.
func (p *parser) transaction(first string) (Statement, error) {
	switch first {
	case "savepoint", "release":
		return p.savepoint(strings.ToUpper(first))
	case "start":
		if !p.accept("transaction") {
			return nil, p.expected("TRANSACTION", beginUsage)
		}
		return p.transactionModes(Begin)
	case "begin":
		p.accept("deferred", "immediate", "exclusive") // SQLite has these words
		p.accept("transaction", "work")
		return p.transactionModes(Begin)
	}
	p.accept("transaction", "work")
	if first == "rollback" && p.accept("to") {
		return p.savepoint(RollbackTo)
	}
	p.acceptPhrase("and no chain")
	if first == "commit" || first == "end" {
		return p.finish(&Transaction{Op: Commit}, Commit)
	}
	return p.finish(&Transaction{Op: Rollback}, Rollback)
}

func (p *parser) transactionModes(op string) (Statement, error) {
	for st := (&Transaction{Op: op}); ; p.acceptKind(commaToken) {
		if only := p.acceptPhrase("read only"); only || p.acceptPhrase("read write") {
			st.ReadOnly = &only
		} else if p.acceptPhrase("isolation level") {
			levels := strings.Split(isolationLevels, "|")
			i := slices.IndexFunc(levels, p.acceptPhrase)
			if i < 0 {
				return nil, p.expected("READ COMMITTED, REPEATABLE READ or SERIALIZABLE", beginUsage)
			}
			st.Isolation = levels[i]
		} else if !slices.ContainsFunc([]string{"deferrable", "not deferrable", "with consistent snapshot"}, p.acceptPhrase) {
			return p.finish(st, beginUsage)
		}
	}
}

func (p *parser) savepoint(op string) (Statement, error) {
	if op != Savepoint && p.i+1 < p.end {
		p.accept("savepoint")
	}
	name, err := p.plainName("a savepoint", "")
	if err != nil || len(name.Name) > maxSavepoint {
		return nil, p.expected("a name of up to 1,000 bytes", savepointUsage)
	}
	return p.finish(&Transaction{Op: op, Savepoint: name}, savepointUsage)
}

// acceptPhrase skips the next tokens if they are the words of a phrase, and reports whether they
// are.
func (p *parser) acceptPhrase(phrase string) bool {
	from := p.i
	for word := range strings.SplitSeq(phrase, " ") {
		if !p.accept(word) {
			p.i = from
			return false
		}
	}
	return true
}

// lockClauses all take the write locks of the tables of a query.
var lockClauses = []string{"for update", "for no key update", "for share", "for key share", "lock in share mode"}

// startsLock reports whether token i starts one of lockClauses.
func (s *Tokens) startsLock(i int) bool {
	return s.is(i, "for", "lock") && slices.ContainsFunc(lockClauses, (&parser{s, i, len(s.all) - 1}).acceptPhrase)
}

// lockClause reads FOR UPDATE [OF t, …] [SKIP LOCKED], if it is there. Once the query has the lock
// of a table, no row is locked by another.
func (p *queryParser) lockClause() {
	for p.startsLock(p.i) && slices.ContainsFunc(lockClauses, p.acceptPhrase) {
		p.locks = true
		if p.accept("of") {
			p.each(func() { p.name() })
		}
		p.acceptPhrase("skip locked")
		if p.peekWord("nowait") {
			p.failWith(sqlstate.FeatureNotSupported, p.i, "leave it out, and give the statement a time limit", "NOWAIT is not supported")
		}
	}
}

// Locks reports whether the query has FOR UPDATE.
func (s *Select) Locks() bool { return s.Query != nil && s.Query.locks }

// TransactionLocks are the functions that take an advisory lock until the transaction ends.
var TransactionLocks = []string{"pg_advisory_xact_lock", "pg_try_advisory_xact_lock"}

// TakesTransactionLock reports whether the text of s calls one of the TransactionLocks.
func (s *Select) TakesTransactionLock() bool {
	q := s.Query
	for i := q.Lo; i < q.Hi; i++ {
		if q.kind(i+1) == openToken && q.isName(i) && KeywordIn(q.value(i), TransactionLocks...) {
			return true
		}
	}
	return false
}

// Lock is LOCK [TABLE] t, … [IN mode MODE].
type Lock struct {
	Tables []Ref
	Reads  bool // the mode lets others write, so the tables only have to exist
}

// Properties implements Statement.
func (s *Lock) Properties() Properties {
	if s.Reads {
		return Properties{Kind: "LOCK TABLE", Access: ReadsTables}
	}
	return Properties{Kind: "LOCK TABLE"}
}

func (p *parser) lock() (_ Statement, err error) {
	const usage = "LOCK TABLE t, … [IN EXCLUSIVE MODE]"
	st := &Lock{}
	if st.Tables, err = p.tableList(p.table, usage); err != nil {
		return nil, err
	}
	if p.accept("in") {
		st.Reads = p.acceptPhrase("access share mode") || p.acceptPhrase("row share mode")
		for p.accept("access", "row", "share", "update", "exclusive", "mode") {
		}
	}
	return p.finish(st, usage)
}

// SetConstraints is SET CONSTRAINTS ALL DEFERRED or IMMEDIATE. Names in place of ALL mean all, too.
type SetConstraints struct{ Deferred bool }

// Properties implements Statement.
func (*SetConstraints) Properties() Properties { return Properties{Kind: "SET CONSTRAINTS"} }
