package statement

import (
	"cmp"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// authorize returns an error unless the current role may run a statement. It comes before all
// locks. Three checks are made elsewhere, for all statements alike: planner.Table needs SELECT,
// planner.Sequence the privilege of its function, and newName CREATE.
//
// A statement without a case here needs a superuser.
func (s *statement) authorize(st syntax.Statement) error {
	switch st := st.(type) {
	case *syntax.Summarize, *syntax.ShowChunks, *syntax.SetVariable, *syntax.ExecuteEach,
		*Fold, *Columns: // such statements only read
	case *syntax.Transaction, *syntax.SetConstraints, *syntax.Set, *syntax.ShowSetting, *syntax.NoOp,
		*syntax.Prepare, *syntax.Execute, *syntax.Cursor: // such statements concern only the session
	case *syntax.Describe, *syntax.ShowTables, *syntax.ShowSchemas, *syntax.ShowFunctions, *syntax.ShowDatabases,
		*syntax.ShowNodes, *syntax.ShowQueries, *syntax.Dump: // such statements leave out what the role may not see
	case *syntax.ChangeRights, *syntax.CreateSchema, *syntax.DropIndex, *syntax.RenameIndex, *syntax.Vacuum,
		*syntax.Kill, *syntax.DefineRole, *syntax.DropRole, *syntax.GrantRole: // all check the objects that they find
	case *syntax.ShowGrants: // all roles may read the catalogue
	case *syntax.Select:
		s.planner.forUpdate = st.Locks()
	case *syntax.Explain:
		if st.Change != nil {
			return s.authorize(st.Change)
		}
	case *syntax.Copy:
		if s.session.Client == nil {
			return errNoSuperuser("writing a file of the node")
		}
	case *syntax.Lock:
		return s.require(lockPrivileges(st), names.Table, st.Tables...)
	case *syntax.Backup, *syntax.BackupInto, *syntax.ShowBackups, *syntax.VerifyBackup, *syntax.RestoreBackup,
		*syntax.ShowBackup, *syntax.PruneBackups,
		*syntax.Attach, *syntax.Detach, *syntax.ShowReplicas, *syntax.LeaveCluster, *syntax.ForgetNodes:
		return errNoSuperuser(st.Properties().Kind)
	case *syntax.ForgetLostRows:
		return errNoSuperuser("FORGET LOST ROWS")
	default:
		return s.authorizeWrite(st)
	}
	return nil
}

func lockPrivileges(st *syntax.Lock) access.Privilege {
	if st.Reads {
		return access.Select
	}
	return access.Update | access.Delete | access.Truncate
}

// authorizeWrite is authorize for the statements that change rows.
func (s *statement) authorizeWrite(st syntax.Statement) (err error) {
	switch st := st.(type) {
	case *syntax.Change:
		for _, p := range st.Privileges() {
			err = cmp.Or(err, s.require(p, names.Table, st.Table))
		}
	case *syntax.Refresh:
		return s.require(access.Own, names.Table, st.Name)
	case *call: // only that of a WriterTable comes from clients, and it checks its exact name
	case *Repeated:
		return s.authorize(st.First)
	case *syntax.Truncate:
		if st.Restart {
			err = s.require(access.Own, names.Table, st.Tables...)
		}
		return cmp.Or(err, s.require(access.Truncate, names.Table, st.Tables...))
	case *syntax.Load:
		if st.FromNode || s.session.Client == nil {
			return errNoSuperuser(nodeFile)
		} else if st.Append {
			return s.require(access.Insert, names.Table, st.Table)
		}
	case *Ingest:
		if st.Append || !st.Create {
			ref := st.Into.Table
			ref.Name = cmp.Or(st.Absolute, ref.Name)
			return s.require(access.Insert, names.Table, ref)
		}
	default:
		return s.authorizeDefinition(st)
	}
	return err
}

const nodeFile = "reading a file of the node"

// authorizeDefinition is authorize for CREATE, ALTER and DROP.
func (s *statement) authorizeDefinition(st syntax.Statement) (err error) {
	switch st := st.(type) {
	case *syntax.CreateTable, *syntax.CreateTableAs, *syntax.CreateView,
		*syntax.CreateMaterializedView: // newName and allowReplace check them
	case *syntax.CreateMacro:
		if sql.IsBuiltIn(st.Name.Name) { // the macro would run in the queries of all roles
			return errNoSuperuser("a macro with the name of a function")
		}
		return s.session.AllowCreate(s.ctx, names.Macro, syntax.MacroName(st.Name.Name))
	case *syntax.DefineSequence:
		if st.Owner != nil && st.Owner.Name != "" {
			err = s.require(access.Own, names.Table, *st.Owner)
		}
		if st.Alters {
			return cmp.Or(err, s.require(access.Own, names.Sequence, st.Name))
		}
	case *syntax.DefineType:
		if st.Adds {
			return s.require(access.Own, names.Type, st.Name)
		}
	case *syntax.RestoreVersion:
		return s.require(access.Own, names.Table, st.Tables...)
	case *syntax.Undrop, *syntax.ShowHistory: // both check the tables that they find
	case *syntax.AlterTable:
		return s.require(access.Own, names.Table, st.Table)
	case *syntax.Comment:
		return s.require(access.Own, names.Table, st.Table)
	case *syntax.Rename:
		if st.Of == names.Schema {
			err = s.allow(access.Create, catalog.DatabaseName)
		} else if st.Of == names.Table && !s.exists(st.From.Name) {
			err = s.require(access.Own, names.Sequence, st.From)
		}
		return cmp.Or(s.require(access.Own, st.Of, st.From), err)
	case *syntax.Drop:
		for _, ref := range st.Names {
			err = cmp.Or(err, s.addRequirement(requirement{anyOf: access.Own, kind: st.Of, ref: ref, drops: true}))
		}
	default:
		return errNoSuperuser(st.Properties().Kind)
	}
	return err
}
