steno_module(NAME console SUBDIRS pages UNOPTIMIZED DEPS steno_base steno_runtime steno_auth steno_health steno_http
             steno_login
             steno_monitor steno_session fmt::fmt absl::strings absl::time absl::synchronization
             TEST_DEPS steno_testing)
