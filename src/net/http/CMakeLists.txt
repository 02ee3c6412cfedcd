steno_module(NAME http COLD
  DEPS steno_base steno_runtime steno_tcp steno_tls boost_headers_1_81
  TEST_DEPS steno_testing)
