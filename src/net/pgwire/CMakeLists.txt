steno_module(NAME pgwire
  DEPS steno_auth steno_base steno_runtime steno_tcp steno_tls steno_types absl::flat_hash_map OpenSSL::Crypto
       steno_login
  TEST_DEPS steno_testing PkgConfig::LIBPQ)
