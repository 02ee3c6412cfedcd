steno_module(NAME txn SUBDIRS bulk commit lock read
             DEPS steno_kv_api steno_hlc steno_runtime absl::btree absl::flat_hash_map
             TEST_DEPS steno_testing steno_store)
