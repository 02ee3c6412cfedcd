steno_module(NAME cluster DEPS steno_kv_api steno_range TEST_DEPS steno_testing)
