steno_module(NAME backup COLD
  DEPS steno_auth steno_base steno_kv_api steno_rpc steno_shell steno_catalog steno_parser CURL::libcurl
       steno_services steno_deparse OpenSSL::Crypto zstd
  TEST_DEPS steno_testing)
target_include_directories(steno_backup PUBLIC ${CMAKE_SOURCE_DIR}/tools)
