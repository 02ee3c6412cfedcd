steno_module(NAME schema COLD
  SUBDIRS access alter database event index routine table tablespace type upgrade
  DEPS steno_base steno_runtime steno_kv_api steno_types steno_parser steno_expr steno_catalog
       steno_binder steno_exec steno_plpgsql fmt::fmt
  TEST_DEPS steno_testing steno_txn)
