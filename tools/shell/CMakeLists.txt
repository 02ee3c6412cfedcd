steno_module(NAME shell COLD
  DEPS steno_base steno_tls PkgConfig::LIBPQ PkgConfig::LIBEDIT
  TEST_DEPS steno_testing)
target_include_directories(steno_shell PUBLIC ${CMAKE_SOURCE_DIR}/tools)
