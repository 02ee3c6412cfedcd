steno_module(NAME types PURE SUBDIRS datetime geometry json network numeric openpgp range spill text upgrade vector
  DEPS steno_base steno_regex steno_stored absl::time absl::inlined_vector absl::strings absl::hash absl::int128
       PkgConfig::RE2 PkgConfig::UTF8PROC PkgConfig::ICU OpenSSL::Crypto crypt ${RNP_LIBRARY}
  TEST_DEPS steno_testing steno_expr)
