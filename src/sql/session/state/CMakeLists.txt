steno_module(NAME session_state SUBDIRS lookups undo
  DEPS steno_activity steno_coordination steno_redact steno_replication steno_results steno_schema
       steno_services steno_settings steno_temporary fmt::fmt absl::synchronization absl::strings
  TEST_DEPS steno_testing)
