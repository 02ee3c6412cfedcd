steno_module(NAME manual UNOPTIMIZED
  DEPS absl::strings
  TEST_DEPS steno_testing
  PURE)
target_include_directories(steno_manual PUBLIC ${CMAKE_SOURCE_DIR}/tools)
