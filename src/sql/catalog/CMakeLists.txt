steno_module(NAME catalog SUBDIRS access describe names objects replication rows trees snapshot upgrade virtual
  DEPS steno_types steno_parser steno_expr steno_auth steno_monitor steno_kv_api steno_runtime absl::synchronization fmt::fmt
  TEST_DEPS steno_testing)
