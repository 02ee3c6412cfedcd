steno_module(NAME auth_rules PURE COLD
  DEPS steno_base steno_regex absl::strings fmt::fmt OpenSSL::Crypto ${CJOSE_LIBRARY}
       ${JANSSON_LIBRARY}
  TEST_DEPS steno_testing)
