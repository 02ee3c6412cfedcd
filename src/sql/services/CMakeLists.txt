steno_module(NAME services SUBDIRS interrupt
  DEPS steno_base steno_runtime steno_kv_api steno_types steno_expr steno_catalog steno_plan
       steno_optimizer steno_exec fmt::fmt absl::synchronization absl::strings
  TEST_DEPS steno_testing)
