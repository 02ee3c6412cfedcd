steno_module(NAME activity
  DEPS steno_services steno_monitor steno_parser fmt::fmt absl::synchronization absl::strings
  TEST_DEPS steno_testing)
