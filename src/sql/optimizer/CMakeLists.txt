steno_module(NAME optimizer SUBDIRS effects rewrites COLD PURE
  DEPS steno_types steno_expr steno_catalog steno_plan steno_binder
  TEST_DEPS steno_testing steno_sql_testing)
