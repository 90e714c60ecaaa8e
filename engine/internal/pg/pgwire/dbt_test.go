package pgwire_test

import (
	"strings"
	"testing"
)

// These statements have the shapes that dbt-postgres sends for its five materializations.

// swap returns the statements that put a new table or view in the place of an old one.
func swap(kind, name, query string, exists bool) []string {
	r := strings.NewReplacer("KIND", kind, "NAME", name, "QUERY", query)
	all := []string{"BEGIN", r.Replace(`create KIND "db"."s"."NAME__dbt_tmp" as (QUERY);`)}
	if exists {
		all = append(all, r.Replace(`alter table "db"."s"."NAME" rename to "NAME__dbt_backup"`))
	}
	return append(all, r.Replace(`alter table "db"."s"."NAME__dbt_tmp" rename to "NAME"`), r.Replace(`comment on KIND "db"."s"."NAME" is $dbt$A model$dbt$`),
		"COMMIT", r.Replace(`drop KIND if exists "db"."s"."NAME__dbt_backup" cascade`))
}

const (
	dbtRelations = `select 'db' as database, tablename as name, schemaname as schema, 'table' as type from pg_tables where schemaname ilike 's'
		union all select 'db', viewname, schemaname, 'view' from pg_views where schemaname ilike 's'
		union all select 'db', matviewname, schemaname, 'materialized_view' from pg_matviews where schemaname ilike 's' order by name`
	dbtLinks = `select distinct used.relname, ns.nspname, viewer.relname
		from pg_class as viewer join pg_namespace as ns on ns.oid = viewer.relnamespace
		join pg_depend as own on own.refobjid = viewer.oid and own.deptype = 'i'
		join pg_depend as other on other.objid = own.objid and other.refobjid != viewer.oid
		join pg_class as used on used.oid = other.refobjid
		where viewer.relkind in ('m', 'v') and own.classid = 'pg_rewrite'::regclass and ns.nspname not like 'pg\_%'`
	dbtHash = `md5(coalesce(cast(id as varchar), '') || '|' || coalesce(cast(at as varchar), ''))`
)

var (
	dbtIncrement = []string{
		`create temporary table "inc__dbt_tmp1" as (select * from "db"."s"."seed" where at > (select max(at) from "db"."s"."inc"));`, "BEGIN",
		`select column_name, data_type from "db".INFORMATION_SCHEMA.columns where table_name = 'inc__dbt_tmp1' order by ordinal_position`,
		`delete from "db"."s"."inc" where (id) in (select (id) from "inc__dbt_tmp1");
		insert into "db"."s"."inc" ("id", "name", "at") (select "id", "name", "at" from "inc__dbt_tmp1")`, "COMMIT"}
	dbtSnapshot = []string{"BEGIN",
		`create temporary table "snap__dbt_tmp1" as (
			with source as (select *, at as dbt_updated_at, at as dbt_valid_from, nullif(at, at) as dbt_valid_to, ` + dbtHash + ` as dbt_scd_id from "db"."s"."seed"),
			old as (select * from "db"."s"."snap" where dbt_valid_to is null)
			select 'insert' as dbt_change_type, source.* from source left outer join old on old.id = source.id where old.id is null or old.dbt_valid_from < source.at
			union all
			select 'update', source.id, source.name, source.at, source.at, source.at, source.at, old.dbt_scd_id from source join old on old.id = source.id
			where old.dbt_valid_from < source.at);`,
		`update "db"."s"."snap" set dbt_valid_to = DBT_INTERNAL_SOURCE.dbt_valid_to from "snap__dbt_tmp1" as DBT_INTERNAL_SOURCE
			where DBT_INTERNAL_SOURCE.dbt_scd_id::text = "db"."s"."snap".dbt_scd_id::text
			and DBT_INTERNAL_SOURCE.dbt_change_type::text in ('update'::text, 'delete'::text) and "db"."s"."snap".dbt_valid_to is null;
		insert into "db"."s"."snap" ("id", "name", "at", "dbt_updated_at", "dbt_valid_from", "dbt_valid_to", "dbt_scd_id")
			select id, name, at, dbt_updated_at, dbt_valid_from, dbt_valid_to, dbt_scd_id from "snap__dbt_tmp1" as DBT_INTERNAL_SOURCE
			where DBT_INTERNAL_SOURCE.dbt_change_type::text = 'insert'::text;`, "COMMIT"}
)

func TestThreeBuildsOfDBT(t *testing.T) {
	n := strictNode(t)
	run := func(statements ...string) { must(t, n.connect(t, "", statements...).Close(t.Context())) } // each model has a connection
	const (
		seed     = `create table "db"."s"."seed" ("id" integer, "name" text, "at" timestamp without time zone)`
		fill     = `insert into "db"."s"."seed" ("id", "name", "at") values (1, 'a', '2024-01-01'::timestamp), `
		changed  = `(2, 'c', '2024-01-03'::timestamp)`
		fromSeed = `select * from "db"."s"."seed"`
	)
	run("BEGIN", `create schema if not exists "s"`, "COMMIT")
	for build, load := range [][]string{
		{seed, fill + `(2, 'b', '2024-01-02'::timestamp)`},
		{`truncate table "db"."s"."seed"`, fill + changed},
		{`drop table if exists "db"."s"."seed" cascade`, seed, fill + changed}, // --full-refresh
	} {
		run(append(append([]string{"BEGIN"}, load...), "COMMIT")...)
		run(swap("table", "tab", fromSeed, build > 0)...)
		run(swap("view", "top", `select max("db"."s"."tab".name) as name from "db"."s"."tab"`, false)...) // it has gone with the backup of tab
		switch build {
		case 0:
			run(`create table "db"."s"."inc" as (`+fromSeed+`)`, `create table "db"."s"."snap" as (select *, `+dbtHash+
				` as dbt_scd_id, at as dbt_updated_at, at as dbt_valid_from, nullif(at, at) as dbt_valid_to from (`+fromSeed+`) sbq)`)
		case 1:
			run(dbtIncrement...)
			run(dbtSnapshot...)
		default:
			run(swap("table", "inc", fromSeed, true)...)
			run(dbtSnapshot...)
		}
		c := n.connect(t, "")
		wantRows(t, c, dbtRelations, "[[db inc s table] [db seed s table] [db snap s table] [db tab s table] [db top s view]]")
		wantRows(t, c, dbtLinks, "[[tab s top]]")
		wantRows(t, c, `select name, (select max(name) || count(*) from s.inc), (select string_agg(name || (dbt_valid_to is null), ' ' order by at) from s.snap) from s.top`,
			[]string{"[[b b2 atrue btrue]]", "[[c c2 atrue bfalse ctrue]]"}[min(build, 1)])
	}
}
