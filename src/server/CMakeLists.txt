steno_module(NAME server SUBDIRS budget cluster disk services
             DEPS steno_store steno_txn steno_cluster steno_session steno_catalog
             steno_link steno_rpc steno_etcd steno_pgwire steno_http steno_console
             steno_health steno_tcp steno_cron steno_subscriber steno_pgclient
             TEST_DEPS steno_testing)
target_compile_definitions(steno_server PRIVATE STENO_VERSION="${PROJECT_VERSION}")
