steno_module(NAME store SUBDIRS policies raft replicas
             DEPS steno_kv_api steno_range steno_cluster steno_raft steno_storage
             TEST_DEPS steno_testing)
