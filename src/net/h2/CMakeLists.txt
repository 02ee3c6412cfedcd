steno_module(NAME h2
  DEPS steno_tcp steno_tls PkgConfig::NGHTTP2 boost_headers_1_81
  TEST_DEPS steno_testing)
