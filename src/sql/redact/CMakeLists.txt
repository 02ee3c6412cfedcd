steno_module(NAME redact PURE COLD
  DEPS steno_base steno_parser absl::strings
  TEST_DEPS steno_testing)
