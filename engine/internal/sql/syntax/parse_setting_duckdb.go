package syntax

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/eau2db/eau2/internal/system/machine"
)

// The settings with which a session limits its own statements, and their first value.
const (
	Threads     = "threads"
	MemoryLimit = "memory_limit"
	NoCap       = "none"
)

// IsCap reports whether a setting is one of these.
func IsCap(setting string) bool { return setting == Threads || setting == MemoryLimit }

// ParseCap returns the threads or bytes that a value of such a setting stands for, or 0 for no cap.
// all is the number of bytes of '100%'. If the value is invalid, want says what is expected.
func ParseCap(setting, value string, all int64) (n int64, want string) {
	value = strings.ToLower(strings.TrimSpace(value))
	switch {
	case value == NoCap, setting == MemoryLimit && value == "-1":
		return 0, ""
	case setting == Threads:
		if n, err := strconv.ParseInt(value, 10, 32); err == nil && n > 0 {
			return n, ""
		}
		return 0, "a whole number above 0"
	case strings.HasSuffix(value, "%"):
		if percent, _ := strconv.ParseFloat(value[:len(value)-1], 64); percent > 0 && percent <= 100 {
			return max(1, int64(float64(all/100)*percent)), ""
		}
	case strings.TrimLeft(value, "0123456789.") != "": // a bare 4 is hardly meant as bytes
		if n, err := machine.ParseSize(shortUnits.Replace(value)); err == nil {
			return n, ""
		}
	}
	return 0, "a size such as '4GB' or '80%'"
}

var shortUnits = strings.NewReplacer("kilo", "k", "mega", "m", "giga", "g", "tera", "t", "bytes", "b", "byte", "b")

// SynonymOfSetting returns the second name of a setting, or "".
func SynonymOfSetting(name string) string {
	switch name {
	case Threads:
		return "worker_threads"
	case MemoryLimit:
		return "max_memory"
	}
	return ""
}

const onlyTunes = "it only tunes DuckDB"

// tuningSettings are the settings of DuckDB that change no answer and guard nothing.
const tuningSettings = `
	allocator_background_threads allocator_bulk_deallocation_flush_threshold allocator_flush_threshold
	approximate_join_order_threshold arrow_large_buffer_size asof_loop_join_threshold async_threads
	auto_checkpoint_skip_wal_threshold autoinstall_extension_repository autoinstall_known_extensions
	autoload_known_extensions block_allocator_memory cache_local_files catalog_error_max_schemas
	checkpoint_on_detach checkpoint_threshold custom_extension_repository custom_profiling_settings
	custom_user_agent default_block_size delim_join_as_cte disable_parquet_prefetching
	disabled_compression_methods disabled_log_types disabled_optimizers dynamic_or_filter_threshold
	enable_external_file_cache enable_fsst_vectors enable_http_metadata_cache enable_logging enable_object_cache
	enable_optimistic_write enable_optimizer enable_profiling enable_progress_bar enable_progress_bar_print
	enabled_log_types experimental_metadata_reuse explain_output extension_directory
	extension_repository_directory external_file_cache_local_max_block_size
	external_file_cache_remote_max_block_size external_file_cache_remote_min_block_size
	external_file_cache_request_sizing external_file_cache_spill external_threads force_column_metadata_reuse
	force_compression fsync_mode geometry_minimum_shredding_size http_client_pool_capacity http_keep_alive
	http_retries http_retry_backoff http_retry_wait_ms http_timeout index_scan_max_count index_scan_percentage
	initial_column_segment_size late_materialization_max_rows logging_level logging_mode logging_storage
	max_expression_depth max_streaming_buffer_size max_temp_directory_size max_vacuum_tasks merge_join_threshold
	nested_loop_join_threshold operator_memory_limit ordered_aggregate_threshold parquet_metadata_cache
	parquet_prefetch_column_gap partitioned_write_flush_threshold partitioned_write_max_open_files
	perfect_ht_threshold pin_threads pivot_filter_threshold pivot_limit prefer_range_joins
	prefetch_all_parquet_files preserve_insertion_order profile_output profiling_coverage profiling_mode
	profiling_output progress_bar_time read_ahead_depth scheduler_process_partial storage_block_prefetch
	storage_compatibility_version streaming_buffer_size temp_directory validate_external_file_cache
	variant_minimum_shredding_size wal_autocheckpoint wal_autocheckpoint_entries write_buffer_row_group_count
	write_buffer_row_group_memory_limit zstd_min_string_length`

// tuningPragmas are the PRAGMAs without a value of which the same is true.
var tuningPragmas = []string{
	"disable_checkpoint_on_shutdown", "disable_object_cache", "disable_optimizer", "disable_print_progress_bar",
	"disable_profile", "disable_profiling", "disable_progress_bar", "disable_verification",
	"disable_verify_parallelism", "enable_checkpoint_on_shutdown", "enable_object_cache", "enable_optimizer",
	"enable_print_progress_bar", "enable_profile", "enable_profiling", "enable_progress_bar", "enable_verification",
	"force_checkpoint", "verify_parallelism",
}

// duckDBSettings returns the settings that SHOW ALL leaves out. One that would change answers or
// guard access takes only the value that describes eau2.
var duckDBSettings = sync.OnceValue(func() []Setting {
	all := []Setting{
		{Name: "Calendar", Default: "gregorian", kind: fixed},
		{Name: "default_order", Default: "ASCENDING", kind: fixed, values: "asc"},
		{Name: "enable_external_access", Default: "true", kind: fixed, values: "on|1"},
		{Name: "scalar_subquery_error_on_multiple_rows", Default: "true", kind: fixed, values: "on|1"},
	}
	for name := range strings.FieldsSeq(`allow_community_extensions allow_unredacted_secrets allow_unsigned_extensions
		binary_as_string disable_timestamptz_casts errors_as_json lock_configuration temp_file_encryption
		warnings_as_errors`) {
		all = append(all, Setting{Name: name, Default: "false", kind: fixed, values: "off|0"})
	}
	for name := range strings.FieldsSeq(tuningSettings) {
		all = append(all, Setting{Name: name, kind: tuning})
	}
	return all
})

// isPragmaSetting reports whether PRAGMA can change the setting at token i, as SET does. A Splitter
// would not notice such a change of the dialect.
func (p *parser) isPragmaSetting(i int) bool {
	s, err := FindSetting(p.value(i))
	return err == nil && s.Name != "dialect" || p.is(i, "default_null_order", "null_order")
}

// SettingNames returns the names of all built-in settings and their synonyms, in order.
func SettingNames() []string {
	all := []string{SynonymOfSetting(Threads), SynonymOfSetting(MemoryLimit)}
	for _, s := range slices.Concat(Settings, duckDBSettings()) {
		all = append(all, s.Name)
	}
	slices.Sort(all)
	return all
}

// Description says what SET does with s, if that is unusual.
func (s Setting) Description() string {
	switch s.kind {
	case resourceCap:
		return "limits each statement of the session"
	case tuning:
		return "has no effect: " + onlyTunes
	case fixed, ignored, readOnly:
		return "cannot be changed"
	}
	return ""
}

// InputType returns the type of the values of s, as DuckDB names it.
func (s Setting) InputType() string {
	switch {
	case s.kind == onOrOff, s.Default == "true", s.Default == "false":
		return "BOOLEAN"
	case s.kind == count, s.Name == Threads:
		return "BIGINT"
	}
	return "VARCHAR"
}
