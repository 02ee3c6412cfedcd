steno_module(NAME activity
  DEPS steno_services steno_monitor steno_parser steno_redact fmt::fmt absl::synchronization absl::strings
  TEST_DEPS steno_testing)
