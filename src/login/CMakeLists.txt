steno_module(NAME login COLD
  DEPS steno_auth steno_auth_rules steno_base steno_runtime steno_types absl::synchronization CURL::libcurl
  TEST_DEPS steno_testing)
