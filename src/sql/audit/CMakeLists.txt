steno_module(NAME audit
  DEPS steno_plan steno_schema steno_settings fmt::fmt absl::strings
  TEST_DEPS steno_testing)
