steno_module(NAME range PURE SUBDIRS apply cache eval intents leases
             DEPS steno_kv_api steno_raft steno_storage steno_mvcc steno_concurrency
             TEST_DEPS steno_testing)
