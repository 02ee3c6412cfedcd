steno_module(NAME session
  DEPS steno_base steno_runtime steno_kv_api steno_types steno_parser steno_expr steno_catalog
       steno_plan steno_binder steno_deparse steno_optimizer steno_exec steno_schema steno_plpgsql steno_coord
       steno_services steno_replication steno_results steno_settings steno_temporary steno_activity
       steno_coordination steno_copy fmt::fmt absl::synchronization absl::strings
  TEST_DEPS steno_testing)
