steno_module(NAME results DEPS steno_base steno_runtime steno_types steno_exec
  TEST_DEPS steno_testing)
