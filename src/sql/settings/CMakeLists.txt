steno_module(NAME settings
  DEPS steno_base steno_kv_api steno_types steno_parser steno_catalog fmt::fmt absl::strings
  TEST_DEPS steno_testing)
