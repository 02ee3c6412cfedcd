steno_module(NAME auth PURE
  DEPS steno_base absl::status absl::strings fmt::fmt OpenSSL::Crypto PkgConfig::ICU
  TEST_DEPS steno_testing)
