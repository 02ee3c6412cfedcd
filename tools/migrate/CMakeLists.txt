steno_module(NAME migrate UNOPTIMIZED
  DEPS steno_base steno_shell fmt::fmt absl::strings
  TEST_DEPS steno_testing)
