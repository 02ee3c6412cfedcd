steno_module(NAME health COLD PURE DEPS steno_base steno_kv_api steno_cluster TEST_DEPS steno_testing)
