package pgcatalog

// layout describes a virtual table.
//
// Each word of columns is a name, a sign for the type, and the value for rows that have none of
// their own. Without a sign it is text and NULL, and the signs are:
//
//	=  text, by default ''       #  INT, by default 0       [  a list of texts, NULL
//	?  BOOL, false unless ?t     ~  INT, NULL               {  a list of INTs, NULL
//	%  FLOAT, 0                  @  TIMESTAMP, NULL         +  INTERVAL, 0
//	$  BLOB, NULL
type layout struct {
	name    string
	oid     int64
	rows    rowKind
	columns string
}

// Parts of the names in information_schema.
const (
	ofTable      = " table_catalog table_schema=public table_name "
	ofConstraint = " constraint_catalog constraint_schema=public constraint_name "
	ofGrant      = "grantor grantee" + ofTable + "privilege_type is_grantable with_hierarchy"
	information  = "information_schema."
)

var layouts = []layout{
	{"pg_class", 1259, classRows, `oid# relname relnamespace#2200 reltype# reloftype# relowner#10 relam# relfilenode# reltablespace# relpages#
		reltuples% relallvisible# reltoastrelid# relhasindex? relisshared? relpersistence=p relkind relnatts# relchecks# relhasrules? relhastriggers?
		relhassubclass? relrowsecurity? relforcerowsecurity? relispopulated?t relreplident=d relispartition? relrewrite# relfrozenxid# relminmxid#
		relacl[ reloptions[ relpartbound`},
	{"pg_attribute", 1249, attributeRows, `attrelid# attname atttypid# attstattarget#-1 attlen# attnum# attndims# attcacheoff#-1 atttypmod# attbyval?
		attalign attstorage attcompression= attnotnull? atthasdef? atthasmissing? attidentity= attgenerated= attisdropped? attislocal?t attinhcount#
		attcollation# attacl[ attoptions[ attfdwoptions[ attmissingval[`},
	{"pg_attrdef", 2604, defaultRows, "oid# adrelid# adnum# adbin"},
	{"pg_index", 2610, indexRows, `indexrelid# indrelid# indnatts# indnkeyatts# indisunique?t indnullsnotdistinct? indisprimary? indisexclusion?
		indimmediate?t indisclustered? indisvalid?t indcheckxmin? indisready?t indislive?t indisreplident? indkey{ indcollation{ indclass{ indoption{
		indexprs indpred`},
	{"pg_constraint", 2606, constraintRows, `oid# conname connamespace#2200 contype condeferrable? condeferred? convalidated?t conrelid# contypid# conindid#
		conparentid# confrelid# confupdtype= confdeltype= confmatchtype= conislocal?t coninhcount# connoinherit?t conkey{ confkey{ conpfeqop{ conppeqop{
		conffeqop{ confdelsetcols{ conexclop{ conbin`},
	{"pg_type", 1247, typeRows, `oid# typname typnamespace#11 typowner#10 typlen# typbyval? typtype=b typcategory typispreferred? typisdefined?t
		typdelim=, typrelid# typsubscript=- typelem# typarray# typinput typoutput typreceive typsend typmodin=- typmodout=- typanalyze=- typalign
		typstorage typnotnull? typbasetype# typtypmod#-1 typndims# typcollation# typdefaultbin typdefault typacl[`},
	{"pg_namespace", 2615, schemaRows, "oid# nspname nspowner#10 nspacl["},
	{"pg_database", 1262, oneRow, `oid#5 datname datdba#10 encoding#6 datlocprovider=c datistemplate? datallowconn?t datconnlimit#-1 datfrozenxid#
		datminmxid# dattablespace#1663 datcollate=C datctype=C daticulocale datcollversion datacl[`},
	{"pg_tablespace", 1213, oneRow, "oid#1663 spcname=pg_default spcowner#10 spcacl[ spcoptions["},
	{"pg_am", 2601, methodRows, "oid# amname amhandler# amtype"},
	{"pg_roles", 12000, roleRows, `rolname rolsuper? rolinherit?t rolcreaterole? rolcreatedb? rolcanlogin?t rolreplication? rolconnlimit#-1
		rolpassword=******** rolvaliduntil@ rolbypassrls? rolconfig[ oid#10`},
	{"pg_authid", 1260, authRows, `oid#10 rolname rolsuper? rolinherit?t rolcreaterole? rolcreatedb? rolcanlogin?t
		rolreplication? rolbypassrls? rolconnlimit#-1 rolpassword rolvaliduntil@`},
	{"pg_shadow", 12005, shadowRows, `usename usesysid#10 usecreatedb? usesuper? userepl? usebypassrls? passwd valuntil@
		useconfig[`},
	{"pg_group", 12010, groupRows, "groname grosysid# grolist{"},
	{"pg_auth_members", 1261, membershipRows, "roleid# member# grantor# admin_option?"},
	{"pg_parameter_acl", 6243, noRows, "oid# parname paracl["},
	{"pg_db_role_setting", 2964, roleSettingRows, "setdatabase# setrole# setconfig["},
	{"pg_user", 12014, userRows, "usename usesysid#10 usecreatedb? usesuper? userepl? usebypassrls? passwd=******** valuntil@ useconfig["},
	{"pg_settings", 12104, settingRows, `name setting unit category= short_desc extra_desc context=user vartype=string source=default min_val max_val
		enumvals[ boot_val reset_val sourcefile sourceline~ pending_restart?`},
	{"pg_tables", 12033, tableRows, "schemaname=public tablename tableowner tablespace hasindexes? hasrules? hastriggers? rowsecurity?"},
	{"pg_views", 12028, viewRows, "schemaname=public viewname viewowner definition"},
	{"pg_indexes", 12043, indexRows, "schemaname=public tablename indexname tablespace indexdef"},
	{"pg_depend", 2608, dependencyRows, "classid# objid# objsubid# refclassid# refobjid# refobjsubid# deptype"},
	{"pg_rewrite", 2618, ruleRows, "oid# rulename=_RETURN ev_class# ev_type=1 ev_enabled=O is_instead?t ev_qual ev_action"},
	{"pg_description", 2609, commentRows, "objoid# classoid#1259 objsubid# description"},
	{"pg_enum", 3501, enumRows, "oid# enumtypid# enumsortorder% enumlabel"},
	{"pg_sequence", 2224, sequenceRows, "seqrelid# seqtypid# seqstart# seqincrement# seqmax# seqmin# seqcache#1 seqcycle?"},
	{"pg_sequences", 12048, sequenceRows, `schemaname sequencename sequenceowner data_type start_value# min_value# max_value# increment_by# cycle?
		cache_size#1 last_value~`},
	{"pg_proc", 1255, procRows, `oid# proname pronamespace#11 proowner#10 prolang#12 procost% prorows% provariadic# prosupport=- prokind=f prosecdef?
		proleakproof? proisstrict?t proretset? provolatile=i proparallel=s pronargs# pronargdefaults# prorettype# proargtypes{ proallargtypes{
		proargmodes[ proargnames[ proargdefaults protrftypes{ prosrc probin prosqlbody proconfig[ proacl[`},
	{"pg_stat_activity", 12222, activityRows, `datid#5 datname pid# leader_pid~ usesysid#10 usename application_name client_addr client_hostname
		client_port~ backend_start@ xact_start@ query_start@ state_change@ wait_event_type wait_event state backend_xid~ backend_xmin~ query_id~ query
		backend_type`},

	{"pg_default_acl", 826, defaultACLRows, "oid# defaclrole# defaclnamespace# defaclobjtype defaclacl["},
	{information + "table_privileges", 13416, privilegeRows, ofGrant},
	{information + "role_table_grants", 13421, grantRows, ofGrant},
	{information + "schemata", 13382, schemaRows, `catalog_name schema_name schema_owner default_character_set_catalog default_character_set_schema
		default_character_set_name sql_path`},
	{information + "tables", 13425, relationRows, ofTable + `table_type self_referencing_column_name reference_generation user_defined_type_catalog
		user_defined_type_schema user_defined_type_name is_insertable_into is_typed=NO commit_action`},
	{information + "views", 13483, viewRows, ofTable + `view_definition check_option=NONE is_updatable is_insertable_into is_trigger_updatable=NO
		is_trigger_deletable=NO is_trigger_insertable_into=NO`},
	{information + "columns", 13295, columnRows, ofTable + `column_name ordinal_position# column_default is_nullable data_type
		character_maximum_length~ character_octet_length~ numeric_precision~ numeric_precision_radix~ numeric_scale~ datetime_precision~ interval_type
		interval_precision~ character_set_catalog character_set_schema character_set_name collation_catalog collation_schema collation_name
		domain_catalog domain_schema domain_name udt_catalog udt_schema=pg_catalog udt_name scope_catalog scope_schema scope_name maximum_cardinality~
		dtd_identifier is_self_referencing=NO is_identity identity_generation identity_start identity_increment identity_maximum identity_minimum
		identity_cycle=NO is_generated=NEVER generation_expression is_updatable`},
	{information + "table_constraints", 13411, constraintRows,
		ofConstraint + ofTable + "constraint_type is_deferrable=NO initially_deferred=NO enforced nulls_distinct"},
	{information + "key_column_usage", 13329, keyColumnRows, ofConstraint + ofTable + "column_name ordinal_position# position_in_unique_constraint~"},
	{information + "constraint_column_usage", 13300, usedColumnRows, ofTable + "column_name" + ofConstraint},
	{information + "check_constraints", 13260, checkRows, ofConstraint + "check_clause"},
	{information + "referential_constraints", 13339, foreignKeyRows, ofConstraint + `unique_constraint_catalog unique_constraint_schema
		unique_constraint_name match_option update_rule delete_rule`},
	{information + "sequences", 13386, sequenceRows, `sequence_catalog sequence_schema sequence_name data_type numeric_precision#
		numeric_precision_radix#2 numeric_scale# start_value minimum_value maximum_value increment cycle_option`},

	// eau2 has nothing of what the others list.
	{"pg_aggregate", 2600, noRows, `aggfnoid# aggkind aggnumdirectargs# aggtransfn aggfinalfn aggcombinefn aggserialfn aggdeserialfn aggmtransfn
		aggminvtransfn aggmfinalfn aggfinalextra? aggmfinalextra? aggfinalmodify aggmfinalmodify aggsortop# aggtranstype# aggtransspace# aggmtranstype#
		aggmtransspace# agginitval aggminitval`},
	{"pg_available_extensions", 12081, noRows, "name default_version installed_version comment"},
	{"pg_collation", 3456, noRows, `oid# collname collnamespace# collowner# collprovider collisdeterministic? collencoding# collcollate collctype
		colliculocale collversion`},
	{"pg_conversion", 2607, noRows, "oid# conname connamespace# conowner# conforencoding# contoencoding# conproc condefault?"},
	{"pg_event_trigger", 3466, noRows, "oid# evtname evtevent evtowner# evtfoid# evtenabled evttags["},
	{"pg_extension", 3079, noRows, "oid# extname extowner# extnamespace# extrelocatable? extversion extconfig{ extcondition["},
	{"pg_foreign_data_wrapper", 2328, noRows, "oid# fdwname fdwowner# fdwhandler# fdwvalidator# fdwacl[ fdwoptions["},
	{"pg_foreign_server", 1417, noRows, "oid# srvname srvowner# srvfdw# srvtype srvversion srvacl[ srvoptions["},
	{"pg_foreign_table", 3118, noRows, "ftrelid# ftserver# ftoptions["},
	{"pg_inherits", 2611, noRows, "inhrelid# inhparent# inhseqno# inhdetachpending?"},
	{"pg_language", 2612, noRows, "oid# lanname lanowner# lanispl? lanpltrusted? lanplcallfoid# laninline# lanvalidator# lanacl["},
	{"pg_matviews", 12038, materializedRows, "schemaname matviewname matviewowner tablespace hasindexes? ispopulated? definition"},
	{"pg_opclass", 2616, noRows, "oid# opcmethod# opcname opcnamespace# opcowner# opcfamily# opcintype# opcdefault? opckeytype#"},
	{"pg_partitioned_table", 3350, noRows, "partrelid# partstrat partnatts# partdefid# partattrs{ partclass{ partcollation{ partexprs"},
	{"pg_policies", 12018, noRows, "schemaname tablename policyname permissive roles[ cmd qual with_check"},
	{"pg_policy", 3256, noRows, "oid# polname polrelid# polcmd polpermissive? polroles{ polqual polwithcheck"},
	{"pg_publication", 6104, noRows, "oid# pubname pubowner# puballtables? pubinsert? pubupdate? pubdelete? pubtruncate? pubviaroot?"},
	{"pg_publication_namespace", 6237, noRows, "oid# pnpubid# pnnspid#"},
	{"pg_publication_rel", 6106, noRows, "oid# prpubid# prrelid# prqual prattrs{"},
	{"pg_range", 3541, noRows, "rngtypid# rngsubtype# rngmultitypid# rngcollation# rngsubopc# rngcanonical rngsubdiff"},
	{"pg_shdescription", 2396, noRows, "objoid# classoid# description"},
	{"pg_statistic_ext", 3381, noRows, "oid# stxrelid# stxname stxnamespace# stxowner# stxstattarget# stxkeys{ stxkind[ stxexprs"},
	{"pg_trigger", 2620, noRows, `oid# tgrelid# tgparentid# tgname tgfoid# tgtype# tgenabled tgisinternal? tgconstrrelid# tgconstrindid# tgconstraint#
		tgdeferrable? tginitdeferred? tgnargs# tgattr{ tgargs$ tgqual tgoldtable tgnewtable`},
	{"pg_amop", 2602, noRows, "oid# amopfamily# amoplefttype# amoprighttype# amopstrategy# amoppurpose amopopr# amopmethod# amopsortfamily#"},
	{"pg_amproc", 2603, noRows, "oid# amprocfamily# amproclefttype# amprocrighttype# amprocnum# amproc"},
	{"pg_cast", 2605, noRows, "oid# castsource# casttarget# castfunc# castcontext castmethod"},
	{"pg_init_privs", 3394, noRows, "objoid# classoid# objsubid# privtype initprivs["},
	{"pg_largeobject", 2613, noRows, "loid# pageno# data"},
	{"pg_largeobject_metadata", 2995, noRows, "oid# lomowner# lomacl["},
	{"pg_operator", 2617, noRows, `oid# oprname oprnamespace# oprowner# oprkind oprcanmerge? oprcanhash? oprleft# oprright# oprresult# oprcom#
		oprnegate# oprcode oprrest oprjoin`},
	{"pg_opfamily", 2753, noRows, "oid# opfmethod# opfname opfnamespace# opfowner#"},
	{"pg_seclabel", 3596, noRows, "objoid# classoid# objsubid# provider label"},
	{"pg_seclabels", 12099, noRows, "objoid# classoid# objsubid# objtype objnamespace# objname provider label"},
	{"pg_shseclabel", 3592, noRows, "objoid# classoid# provider label"},
	{"pg_subscription", 6100, noRows, `oid# subdbid# subskiplsn subname subowner# subenabled? subbinary? substream? subtwophasestate
		subdisableonerr? subconninfo subslotname subsynccommit subpublications[`},
	{"pg_transform", 3576, noRows, "oid# trftype# trflang# trffromsql# trftosql#"},
	{"pg_ts_config", 3602, noRows, "oid# cfgname cfgnamespace# cfgowner# cfgparser#"},
	{"pg_ts_dict", 3600, noRows, "oid# dictname dictnamespace# dictowner# dicttemplate# dictinitoption"},
	{"pg_ts_parser", 3601, noRows, "oid# prsname prsnamespace# prsstart# prstoken# prsend# prsheadline# prslextype#"},
	{"pg_ts_template", 3764, noRows, "oid# tmplname tmplnamespace# tmplinit# tmpllexize#"},
}
