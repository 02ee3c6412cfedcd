steno_module(NAME coord SUBDIRS relay
             DEPS steno_kv_api steno_runtime steno_catalog absl::synchronization
             TEST_DEPS steno_testing steno_txn)
