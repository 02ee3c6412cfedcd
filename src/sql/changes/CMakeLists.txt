steno_module(NAME changes PURE SUBDIRS upgrade
  DEPS steno_base steno_kv_api steno_types steno_expr steno_catalog steno_binder steno_deparse
       fmt::fmt absl::strings
  TEST_DEPS steno_testing steno_sql_testing)
