package pgcatalog

import (
	"net/netip"
	"time"

	"github.com/eau2db/eau2/column"
)

// This file has the tables and functions with which tools such as pgAdmin and DataGrip look at the
// server. eau2 counts no scans, blocks or transactions, so those columns are 0.

// The columns that several tables share.
const (
	tableCounters = `relid# schemaname relname seq_scan# seq_tup_read# idx_scan# idx_tup_fetch# n_tup_ins# n_tup_upd#
		n_tup_del# n_tup_hot_upd# n_live_tup# n_dead_tup# n_mod_since_analyze# n_ins_since_vacuum# last_vacuum@
		last_autovacuum@ last_analyze@ last_autoanalyze@ vacuum_count# autovacuum_count# analyze_count#
		autoanalyze_count#`
	tableBlocks = `relid# schemaname relname heap_blks_read# heap_blks_hit# idx_blks_read# idx_blks_hit#
		toast_blks_read~ toast_blks_hit~ tidx_blks_read~ tidx_blks_hit~`
	indexCounters  = "relid# indexrelid# schemaname relname indexrelname idx_scan# idx_tup_read# idx_tup_fetch#"
	indexBlocks    = "relid# indexrelid# schemaname relname indexrelname idx_blks_read# idx_blks_hit#"
	sequenceBlocks = "relid# schemaname relname blks_read# blks_hit#"
)

var monitoringLayouts = []layout{
	{"pg_stat_all_tables", 12142, tableRows, tableCounters},
	{"pg_stat_user_tables", 12161, tableRows, tableCounters},
	{"pg_statio_all_tables", 12171, tableRows, tableBlocks},
	{"pg_statio_user_tables", 12179, tableRows, tableBlocks},
	{"pg_stat_all_indexes", 12183, indexUsageRows, indexCounters},
	{"pg_stat_user_indexes", 12192, indexUsageRows, indexCounters},
	{"pg_statio_all_indexes", 12196, indexUsageRows, indexBlocks},
	{"pg_statio_user_indexes", 12205, indexUsageRows, indexBlocks},
	{"pg_statio_all_sequences", 12209, sequenceRows, sequenceBlocks},
	{"pg_statio_user_sequences", 12218, sequenceRows, sequenceBlocks},
	{"pg_stat_ssl", 12249, activityRows, "pid# ssl? version cipher bits~ client_dn client_serial issuer_dn"},
	{"pg_stat_gssapi", 12253, activityRows, "pid# gss_authenticated? principal encrypted?"},
	{"pg_stat_database", 12266, oneRow, `datid#5 datname numbackends# xact_commit# xact_rollback# blks_read# blks_hit#
		tup_returned# tup_fetched# tup_inserted# tup_updated# tup_deleted# conflicts# temp_files# temp_bytes#
		deadlocks# checksum_failures~ checksum_last_failure@ blk_read_time% blk_write_time% session_time% active_time%
		idle_in_transaction_time% sessions# sessions_abandoned# sessions_fatal# sessions_killed# stats_reset@`},
	{"pg_stat_database_conflicts", 12271, oneRow, `datid#5 datname confl_tablespace# confl_lock# confl_snapshot#
		confl_bufferpin# confl_deadlock#`},
	{"pg_timezone_names", 12126, zoneRows, "name abbrev utc_offset+ is_dst?"},
	{"pg_timezone_abbrevs", 12122, oneRow, "abbrev=UTC utc_offset+ is_dst?"},
	{information + "character_sets", 13250, oneRow, `character_set_catalog character_set_schema
		character_set_name=UTF8 character_repertoire=UCS form_of_use=UTF8 default_collate_catalog
		default_collate_schema=pg_catalog default_collate_name=C`},

	{"pg_available_extension_versions", 12085, noRows, `name version installed? superuser? trusted? relocatable?
		schema requires[ comment`},
	{"pg_locks", 12073, lockRows, `locktype database#5 relation~ page~ tuple~ virtualxid transactionid~ classid~ objid~
		objsubid~ virtualtransaction pid~ mode granted? fastpath? waitstart@`},
	{"pg_prepared_xacts", 12090, noRows, "transaction# gid prepared@ owner database"},
	{"pg_publication_tables", 12068, noRows, "pubname schemaname tablename attnames[ rowfilter"},
	{"pg_replication_slots", 12257, noRows, `slot_name plugin slot_type datoid# database temporary? active?
		active_pid# catalog_xmin# restart_lsn confirmed_flush_lsn wal_status safe_wal_size# two_phase?`},
	{"pg_rules", 12023, noRows, "schemaname tablename rulename definition"},
	{"pg_shdepend", 1214, noRows, "dbid# classid# objid# objsubid# refclassid# refobjid# deptype"},
	{"pg_stat_replication", 12227, noRows, `pid# usesysid# usename application_name client_addr client_hostname
		client_port# backend_start@ backend_xmin# state sent_lsn write_lsn flush_lsn replay_lsn write_lag+ flush_lag+
		replay_lag+ sync_priority# sync_state reply_time@`},
	{"pg_stat_subscription", 12244, noRows, `subid# subname pid# relid# received_lsn last_msg_send_time@
		last_msg_receipt_time@ latest_end_lsn latest_end_time@`},
	{"pg_stat_user_functions", 12275, noRows, "funcid# schemaname funcname calls# total_time% self_time%"},
	{"pg_stats", 12053, noRows, `schemaname tablename attname inherited? null_frac% avg_width# n_distinct%
		most_common_vals[ most_common_freqs[ histogram_bounds[ correlation% most_common_elems[ most_common_elem_freqs[
		elem_count_histogram[`},
	{"pg_ts_config_map", 3603, noRows, "mapcfg# maptokentype# mapseqno# mapdict#"},
	{"pg_user_mapping", 1418, noRows, "oid# umuser# umserver# umoptions["},
	{"pg_user_mappings", 12327, noRows, "umid# srvid# srvname umuser# usename umoptions["},
	{information + "routines", 13377, noRows, `specific_catalog specific_schema specific_name routine_catalog
		routine_schema routine_name routine_type data_type type_udt_schema type_udt_name routine_body
		routine_definition external_name external_language is_deterministic security_type created@ last_altered@`},
	{information + "parameters", 13334, noRows, `specific_catalog specific_schema specific_name ordinal_position#
		parameter_mode is_result parameter_name data_type character_maximum_length~ numeric_precision~ numeric_scale~
		udt_schema udt_name parameter_default`},
	{information + "triggers", 13440, noRows, `trigger_catalog trigger_schema trigger_name event_manipulation
		event_object_catalog event_object_schema event_object_table action_order# action_condition action_statement
		action_orientation action_timing`},
}

var processStart = time.Now()

var monitoringRoutines = []routine{
	{"pg_postmaster_start_time", "()", "when the node has started",
		0, 0, column.String, func(*Catalog, arguments) any { return processStart.UTC().Format(time.DateTime) }},
	{"inet_client_addr", "()", "the IP address of the client in a connection by PostgreSQL's protocol, or NULL",
		0, 0, column.String, func(c *Catalog, _ arguments) any { return hostOf(c.ClientAddr) }},
	{"inet_client_port", "()", "the port of the client in a connection by PostgreSQL's protocol, or NULL",
		0, 0, column.Int, func(c *Catalog, _ arguments) any { return portOf(c.ClientAddr) }},
	{"inet_server_addr", "()", "the IP address of the node in a connection by PostgreSQL's protocol, or NULL",
		0, 0, column.String, func(c *Catalog, _ arguments) any { return hostOf(c.ServerAddr) }},
	{"inet_server_port", "()", "the port of the node in a connection by PostgreSQL's protocol, or NULL",
		0, 0, column.Int, func(c *Catalog, _ arguments) any { return portOf(c.ServerAddr) }},
	{"txid_current", "()", "the seconds since 1970, with a warning: transactions have no numbers",
		0, 0, column.Int, func(*Catalog, arguments) any { return time.Now().Unix() }},
	{"pg_is_wal_replay_paused", "()", "always false",
		0, 0, column.Bool, always(false)},
	{"pg_blocking_pids", "(pid)", "the connections that hold the lock for which one waits; 0 stands for other work",
		1, 1, column.String, (*Catalog).blockingPIDs},
	{"pg_indexam_has_property", "(oid, property)", "whether the access method is btree",
		2, 2, column.Bool, func(_ *Catalog, a arguments) any { return number(a[0]) == btreeOID }},
	{"pg_get_function_sqlbody", "(oid)", "always NULL",
		1, 1, column.String, always(nil)},
}

func hostOf(addr string) any {
	end, err := netip.ParseAddrPort(addr)
	return choose[any](err == nil, end.Addr().String(), nil)
}

func portOf(addr string) any {
	end, err := netip.ParseAddrPort(addr)
	return choose[any](err == nil, int(end.Port()), nil)
}

func init() {
	layouts = append(layouts, monitoringLayouts...)
	routines = append(routines, monitoringRoutines...)
}

// appendIndexUsage appends the rows of r in pg_stat_all_indexes, whose relname is the table.
func (r *relation) appendIndexUsage(rows []row) []row {
	for _, k := range r.keys() {
		rows = append(rows, overlay{record{"indexrelid": k.oid, "indexrelname": k.Index.Name}, r})
	}
	return rows
}
