steno_module(NAME sql_testing TESTONLY UNOPTIMIZED
  DEPS steno_parser steno_catalog steno_binder)
