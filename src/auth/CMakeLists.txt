steno_module(NAME auth PURE
  DEPS steno_base absl::strings fmt::fmt OpenSSL::Crypto PkgConfig::ICU
  TEST_DEPS steno_testing)
