package syntax

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// BackupStatement writes or reads a backup, whose files are those of the client.
type BackupStatement interface {
	Statement
	Location() Ref
}

// Backup is BACKUP TO 'directory', which copies all tables.
type Backup struct{ Dir Ref }

// Properties implements Statement.
func (*Backup) Properties() Properties { return Properties{Kind: "BACKUP", Access: NoWrites} }

// Location implements BackupStatement.
func (b *Backup) Location() Ref { return b.Dir }

// InPlace is the part of a statement that names a place of incremental backups.
type InPlace struct{ Place Ref }

// Location implements BackupStatement.
func (p InPlace) Location() Ref { return p.Place }

// BackupInto is BACKUP INTO 'place', which adds an incremental backup to a place.
type BackupInto struct{ InPlace }

// Properties implements Statement.
func (*BackupInto) Properties() Properties { return Properties{Kind: "BACKUP", Access: NoWrites} }

// ShowBackups is SHOW BACKUPS IN 'place'.
type ShowBackups struct{ InPlace }

// Properties implements Statement.
func (*ShowBackups) Properties() Properties {
	return Properties{Kind: "SHOW BACKUPS", Access: NoWrites, ReturnsRows: true}
}

// PruneBackups is PRUNE BACKUPS IN 'place' KEEP {count | 'period'}.
type PruneBackups struct {
	InPlace
	Count  int    // 0 if there is a Period
	Period string // see timetravel.ParsePeriod
}

// Properties implements Statement.
func (*PruneBackups) Properties() Properties {
	return Properties{Kind: "PRUNE BACKUPS", Access: NoWrites}
}

// BackupRef is 'place' [AT (VERSION => 'name') | AT (TIMESTAMP => 'time')].
type BackupRef struct {
	InPlace
	Version, Time string // one or both are ""
}

// ShowBackup is SHOW BACKUP 'place' [AT (…)].
type ShowBackup struct{ BackupRef }

// Properties implements Statement.
func (*ShowBackup) Properties() Properties {
	return Properties{Kind: "SHOW BACKUP", Access: NoWrites, ReturnsRows: true}
}

// VerifyBackup is VERIFY BACKUP 'place' [AT (…)].
type VerifyBackup struct{ BackupRef }

// Properties implements Statement.
func (*VerifyBackup) Properties() Properties {
	return Properties{Kind: "VERIFY BACKUP", Access: NoWrites}
}

// RestoreBackup is RESTORE {kind name, … | TABLE t AS u | ALL} FROM 'place' [AT (…)] [options].
type RestoreBackup struct {
	All   bool
	Kind  string // in lower case, as in "materialized view"; "" with All
	Of    names.Kind
	Names []Ref
	As    Ref // may be zero
	BackupRef
	Replace bool

	SkipsDamaged bool
	WithGrants   bool // owners, grants and memberships become those of the backup
}

// Properties implements Statement.
func (*RestoreBackup) Properties() Properties {
	return Properties{Kind: "RESTORE", Retryable: true, Uploads: true}
}

const (
	backupUsage        = "BACKUP TO 'directory'"
	anyBackupUsage     = backupUsage + " or BACKUP INTO 'place'"
	showBackupsUsage   = "SHOW BACKUPS IN 'place'"
	showBackupUsage    = "SHOW BACKUP 'place' [AT (…)]"
	pruneUsage         = "PRUNE BACKUPS IN 'place' KEEP {7 | '30 days'}"
	verifyUsage        = "VERIFY BACKUP 'place' [AT (…)]"
	restoreBackupUsage = "RESTORE {TABLE t, … | TABLE t AS u | VIEW v, … | … | ALL} FROM 'place' [AT (…)] " +
		"[REPLACE] [SKIP DAMAGED] [WITH GRANTS]"
	atBackupHint = "write AT (VERSION => 'a name from SHOW BACKUPS') or AT (TIMESTAMP => '2024-01-31 12:00:00')"
)

func (p *parser) backup() (Statement, error) {
	into := p.accept("into")
	if !into && !p.accept("to") {
		return nil, p.expected("TO or INTO", anyBackupUsage)
	}
	place, err := p.file(anyBackupUsage)
	if err != nil {
		return nil, err
	} else if into {
		return p.finish(&BackupInto{InPlace{place}}, anyBackupUsage)
	}
	return p.finish(&Backup{Dir: place}, anyBackupUsage)
}

func (p *parser) showBackups() (Statement, error) {
	if !p.accept("in", "from") {
		return nil, p.expected("IN", showBackupsUsage)
	}
	place, err := p.file(showBackupsUsage)
	if err != nil {
		return nil, err
	}
	return p.finish(&ShowBackups{InPlace{place}}, showBackupsUsage)
}

func (p *parser) showBackup() (Statement, error) {
	ref, err := p.backupRef(showBackupUsage)
	if err != nil {
		return nil, err
	}
	return p.finish(&ShowBackup{ref}, showBackupUsage)
}

func (p *parser) prune() (_ Statement, err error) {
	st := new(PruneBackups)
	if !p.accept("backups") || !p.accept("in", "from") {
		return nil, p.expected("BACKUPS IN", pruneUsage)
	}
	if st.Place, err = p.file(pruneUsage); err != nil {
		return nil, err
	} else if !p.accept("keep") {
		return nil, p.expected("KEEP", pruneUsage)
	}
	if p.i < p.end && p.isString(p.i) {
		st.Period, err = timetravel.ParsePeriod(p.value(p.i))
	} else if p.i < p.end {
		st.Count, err = strconv.Atoi(p.raw(p.i))
	}
	if err != nil || st.Count <= 0 && st.Period == "" {
		return nil, p.expected("a positive number of backups, or an interval in quotes", pruneUsage)
	}
	p.i++
	return p.finish(st, pruneUsage)
}

func (p *parser) verify() (Statement, error) {
	if !p.accept("backup") {
		return nil, p.expected("BACKUP", verifyUsage)
	}
	ref, err := p.backupRef(verifyUsage)
	if err != nil {
		return nil, err
	}
	return p.finish(&VerifyBackup{ref}, verifyUsage)
}

func (p *parser) restore() (_ Statement, err error) {
	st := &RestoreBackup{All: p.accept("all")}
	if !st.All {
		if st.Kind, st.Of = p.restoredKind(); st.Kind == "" {
			const kinds = "ALL, TABLE, VIEW, MATERIALIZED VIEW, MACRO, TYPE, SEQUENCE, SCHEMA or ROLE"
			return nil, p.expected(kinds, restoreBackupUsage)
		}
		lastName := 0
		for more := true; more; more = p.acceptKind(commaToken) {
			lastName = p.i
			name, err := p.restoredName(st)
			if err != nil {
				return nil, err
			}
			st.Names = append(st.Names, name)
		}
		if st.Kind == "table" && p.is(p.i, "at") {
			return p.restoreVersion(st.Names, lastName)
		}
		if st.Kind == "table" && len(st.Names) == 1 && p.accept("as") {
			if st.As, err = p.table(restoreBackupUsage); err != nil {
				return nil, err
			}
		}
	}
	if !p.accept("from") {
		return nil, p.expected("FROM", restoreBackupUsage+", or RESTORE TABLE t AT (…)")
	}
	if st.BackupRef, err = p.backupRef(restoreBackupUsage); err != nil {
		return nil, err
	}
	for range 3 { // in any order
		st.Replace = st.Replace || p.accept("replace")
		st.SkipsDamaged = st.SkipsDamaged || p.acceptWords("skip", "damaged")
		st.WithGrants = st.WithGrants || p.acceptWords("with", "grants")
	}
	return p.finish(st, restoreBackupUsage)
}

// restoredKind returns the Kind and the Of of a RestoreBackup, or "".
func (p *parser) restoredKind() (string, names.Kind) {
	switch {
	case p.accept("table"):
		return "table", names.Table
	case p.accept("view"):
		return "view", names.Table
	case p.acceptWords("materialized", "view"):
		return "materialized view", names.Table
	case p.accept("macro", "function"):
		return "macro", names.Macro
	case p.accept("type", "domain"):
		return "type", names.Type
	case p.accept("sequence"):
		return "sequence", names.Sequence
	case p.accept("schema"):
		return "schema", names.Schema
	case p.accept("role", "user"):
		return "role", names.Role
	}
	return "", ""
}

func (p *parser) restoredName(st *RestoreBackup) (Ref, error) {
	if st.Of == names.Role {
		role, err := p.roleSpec(restoreBackupUsage)
		return role.Ref, err
	}
	return p.object("a "+st.Kind, restoreBackupUsage)
}

// backupRef takes no expression in AT, because a client chooses the backup without an engine.
func (p *parser) backupRef(usage string) (ref BackupRef, err error) {
	if ref.Place, err = p.file(usage); err != nil || !p.accept("at") {
		return ref, err
	}
	key := p.i + 1
	hasKey := p.acceptKind(openToken) && p.accept("version", "timestamp") && p.acceptKind(assignToken)
	if !hasKey || p.i >= p.end {
		return ref, p.Errorf(p.i, atBackupHint, "AT needs a version or a time")
	}
	given := option{name: strings.ToLower(p.raw(key)), at: key, of: p.i, value: p.value(p.i)}
	if given.name == "version" && (!p.isString(p.i) || given.value == "") {
		return ref, p.Errorf(p.i, atBackupHint, "the version of a backup is its name in quotes")
	}
	p.i++
	var chosen readoptions.Table
	if err := p.setSnapshot(&chosen, given, given.name == "timestamp"); err != nil {
		return ref, err
	} else if !p.acceptKind(closeToken) {
		return ref, p.Errorf(p.i, atBackupHint, "AT takes only a literal")
	}
	ref.Version, ref.Time = chosen.Snapshot, chosen.Time
	return ref, nil
}
