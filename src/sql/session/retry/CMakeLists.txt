steno_module(NAME session_retry PURE DEPS steno_base TEST_DEPS steno_testing)
