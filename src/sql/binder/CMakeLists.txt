steno_module(NAME binder COLD PURE SUBDIRS change expr query routine stored upgrade
  DEPS steno_types steno_parser steno_expr steno_catalog steno_plan fmt::fmt
  TEST_DEPS steno_testing steno_sql_testing)
