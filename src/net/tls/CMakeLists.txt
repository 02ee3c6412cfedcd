steno_module(NAME tls
  DEPS steno_auth steno_base steno_runtime steno_tcp OpenSSL::SSL
  TEST_DEPS steno_testing)
