steno_module(NAME monitor SUBDIRS statements
  DEPS steno_base steno_runtime absl::strings absl::synchronization
  TEST_DEPS steno_testing)
