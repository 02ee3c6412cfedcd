steno_module(NAME regex PURE
  DEPS steno_base absl::inlined_vector absl::strings PkgConfig::RE2 PkgConfig::UTF8PROC
  TEST_DEPS steno_testing)
