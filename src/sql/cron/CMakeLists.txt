steno_module(NAME cron COLD
  DEPS steno_session steno_workers fmt::fmt absl::synchronization absl::strings
  TEST_DEPS steno_testing)
