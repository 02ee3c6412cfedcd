steno_module(NAME stored PURE
  DEPS steno_base absl::strings
  TEST_DEPS steno_testing)
