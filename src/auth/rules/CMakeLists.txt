steno_module(NAME auth_rules PURE COLD
  DEPS steno_base absl::strings fmt::fmt OpenSSL::Crypto PkgConfig::RE2 ${CJOSE_LIBRARY}
       ${JANSSON_LIBRARY}
  TEST_DEPS steno_testing)
